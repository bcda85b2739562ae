package io.pontoon.tests.release;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;

/** A reply that is not the recorded one. */
record Difference(String conversation, String command, String was, String now) {
  /**
   * The differences between the recorded and the replayed conversations. A conversation is compared
   * only up to the first write whose effect differs, because the data is different from then on.
   */
  static List<Difference> between(List<Conversation> recorded, List<Conversation> played) {
    List<Difference> differences = new ArrayList<>();
    for (int n = 0; n < recorded.size(); n++) {
      Conversation conversation = recorded.get(n);
      boolean hasSameData = true;
      boolean hasSampleOfNow = false;
      for (int i = 0; i < conversation.commands().size() && hasSameData; i++) {
        List<String> words = conversation.commands().get(i);
        Reply was = conversation.replies().get(i);
        Reply now = played.get(n).replies().get(i);
        hasSampleOfNow |= words.getFirst().equals("TS.ADD") && words.contains("*");
        boolean showsClock = hasSampleOfNow && words.getFirst().startsWith("TS.");
        if (!was.equals(now)
            && !(showsClock ? Comparison.ANY_FIGURES : Comparison.of(words)).agree(was, now)) {
          differences.add(
              new Difference(
                  conversation.name(),
                  String.join(" ", words),
                  Comparison.text(was),
                  Comparison.text(now)));
          CommandSpec row = Conversation.row(Conversation.rowOf(words));
          hasSameData =
              row == null
                  || !row.isWrite()
                  || row.group().equals("search")
                  || (was.isError() && now.isError());
        }
      }
    }
    return differences;
  }

  @Override
  public String toString() {
    return "\n%s: %s\n  was %s\n  now %s".formatted(conversation, command, was, now);
  }
}
