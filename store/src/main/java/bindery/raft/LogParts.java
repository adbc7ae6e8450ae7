package bindery.raft;

import java.io.IOException;

/**
 * The Raft log of a replica: the engine, and what it hands entries and news to.
 *
 * @param service what members ask each other beside Raft, on the engine's port
 */
record LogParts(
    Engine engine,
    BindingStateMachine machine,
    EngineEvents events,
    PeerService service,
    PromptCommit prompt,
    LeaderClock leaderClock,
    LogFiles files) {
  /**
   * Builds the engine, which begins with {@link Engine#start}.
   *
   * @throws IOException if the port cannot be bound, or a file of the data folder cannot be read
   */
  static LogParts open(
      ReplicaOptions options,
      LocalParts local,
      MemberParts members,
      RowParts rows,
      Fatal fatal,
      Closing closing)
      throws IOException {
    PromptCommit prompt = new PromptCommit();
    EngineEvents events = new EngineEvents(rows.store(), rows.catchUp(), members.known(), fatal);
    LeaderClock leaderClock = new LeaderClock(members.clocks());
    LogFiles files = LogFiles.open(local.folder(), options.snapshots());
    BindingStateMachine machine =
        new BindingStateMachine(rows, files, leaderClock, prompt, fatal, events);
    PeerSecurity security = members.peers().security();
    PeerService service =
        new PeerService(
            members.admission(),
            rows.checkpoints(),
            members.progress(),
            members.clocks(),
            security,
            options.seat().isJoining());
    Engine engine = Engine.of(options, local.folder(), machine, service, security, prompt);
    closing.add(files.engine()::beat);
    closing.add(engine::close);
    closing.add(files.engine()::beat); // before too, since the engine may hang
    return new LogParts(engine, machine, events, service, prompt, leaderClock, files);
  }
}
