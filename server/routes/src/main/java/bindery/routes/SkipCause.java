package bindery.routes;

/** Classifies why a prefix gets no route, and gives the remedy that {@code --explain} prints. */
enum SkipCause {
  UNROUTABLE_PREFIX(
      "If the prefix is too short, lower BINDERY_SHORTEST. Otherwise correct the DHCPv6 server's pool."),
  NO_NEXT_HOP(
      "With Kea, enable store-extended-info, and make the client renew. With dhcpd, also lease an"
          + " address to the client. See troubleshoot.md#a-lease-has-no-relay-data."),
  INVALID_PEER("Correct the peer-address that the relay program sends, and make the client renew."),
  OTHER_INTERFACE("Correct or unset BINDERY_INTERFACE."),
  OTHER_RELAY(
      "If the customer is on this router, bring its port up, and give that port an address on the"
          + " link. Otherwise run this command on the customer's router."),
  NO_LINK_ADDRESS(
      "Make the access node send a link-address, or lease an address to the client. If all clients"
          + " are on one port, set BINDERY_INTERFACE."),
  SEVERAL_PORTS(
      "Make the access node send a link-address, or lease an address to the client. If all clients"
          + " are on one port, set BINDERY_INTERFACE, and restart the service. If a port does not"
          + " belong on this link, remove its address."),
  NO_INTERFACE_ID(
      "Check that the port is up and has the link-address. If ports share that address, make the"
          + " relay program send an Interface-ID (dhcrelay -I), and make the client renew."),
  UNKNOWN_INTERFACE_ID(
      "Check that the port is up, and that the relay program sends its name or index. The next"
          + " renewal replaces an outdated Interface-ID."),
  DOUBTFUL_INDEX(
      "Make the relay program send port names or real indexes, and make the client renew. See"
          + " relays.md#run-dhcrelay."),
  EARLIER_SESSION("Make the client reconnect or renew."),
  OUTDATED_RELAY_DATA(
      "Make the client renew. To prevent this, see kea.md#keep-the-relay-data-current.");

  private final String remedy;

  SkipCause(String remedy) {
    this.remedy = remedy;
  }

  String remedy() {
    return remedy;
  }
}
