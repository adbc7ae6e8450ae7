package bindery.store.scan;

import bindery.store.row.BindingKey;
import bindery.store.row.BindingState;
import bindery.store.row.EncodedClientData;

/**
 * Holds one binding read from a snapshot, and stays valid after the snapshot is closed. Answers are
 * copied from {@code row}, which is not thread-safe.
 */
public record StoredBinding(BindingKey key, EncodedClientData row, BindingState state) {}
