package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** A transaction that also changes its connection's name, which the next command must see. */
@NullMarked
final class Renaming extends Deed {
  private boolean isDone;

  /** The requests of a transaction that increments a key of each of these hash tags. */
  List<Request> requests(String name, List<String> tags) {
    List<String[]> commands = new ArrayList<>();
    tags.forEach(tag -> commands.add(new String[] {"INCR", tag + "renamings"}));
    commands.add(new String[] {"CLIENT", "SETNAME", name});
    List<Request> requests = new ArrayList<>(transaction(commands));
    Deed read =
        new Deed() {
          @Override
          void done(List<Reply> replies) {
            if (isDone && !name.equals(replies.getFirst().text())) {
              throw new BrokenPromise(
                  "connection order",
                  "CLIENT GETNAME got " + replies + " behind the EXEC that set " + name);
            }
          }
        };
    requests.addAll(read.alone("CLIENT", "GETNAME"));
    return requests;
  }

  @Override
  void done(List<Reply> replies) {
    isDone = !replies.getLast().isError();
  }
}
