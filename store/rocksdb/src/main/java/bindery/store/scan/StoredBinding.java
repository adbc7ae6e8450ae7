package bindery.store.scan;

import bindery.store.row.BindingKey;
import bindery.store.row.BindingState;
import bindery.store.row.EncodedClientData;

/**
 * Holds one binding read from a snapshot, and stays valid after the snapshot is closed.
 *
 * @param row the encoded data that answers are copied from; not thread-safe
 * @param state the binding's identifiers and leases
 */
public record StoredBinding(BindingKey key, EncodedClientData row, BindingState state) {}
