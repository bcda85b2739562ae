package io.pontoon.router.command.server;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.ClientCensus;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.LocalCommand;
import io.pontoon.router.scatter.FanOut;
import io.pontoon.router.status.LastKeyCount;
import io.pontoon.router.status.RouterFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * INFO: gathers what the requested sections need from the loops and the nodes. One for each loop.
 */
@NullMarked
record InfoCommand(
    RouterFacts facts,
    InfoReply info,
    FanOut fanOut,
    FetchedInfo fetching,
    LastKeyCount lastKeyCount)
    implements LocalCommand {
  @Override
  public boolean run(Args args, ClientContext client, RespWriter to, ReplySink sink) {
    List<String> words = new ArrayList<>();
    for (int i = 0; i < args.count(); i++) {
      words.add(args.text(i));
    }
    Set<String> sections = InfoReply.sections(words);
    LocalCommand report =
        (same, caller, writer, reply) -> countClients(sections, caller, writer, reply);
    return (InfoReply.countsCommands(sections) ? LocalCommand.inOrder(report) : report)
        .run(args, client, to, sink);
  }

  private boolean countClients(
      Set<String> sections, ClientContext client, RespWriter to, ReplySink sink) {
    if (!sections.contains("clients")) {
      return report(sections, client, to, sink);
    }
    RespWriter own = new RespWriter(512).protocol(client.state().resp3);
    ClientCensus.take(
        client.loop(),
        fields -> {
          client.loop().wake();
          facts.statistics().census.set(fields);
          if (report(sections, client, own, sink)) {
            sink.onReply(own.array(), 0, own.length());
          }
        });
    return false;
  }

  private boolean report(
      Set<String> sections, ClientContext client, RespWriter to, ReplySink sink) {
    InfoCall call = new InfoCall(this, sections, client, sink);
    if (call.asksNodes()) {
      call.start();
      return false;
    }
    to.verbatim(
        "txt", info.text(sections, KeyspaceInfo.HIDDEN, null, Map.of(), client.loop().clients()));
    return true;
  }
}
