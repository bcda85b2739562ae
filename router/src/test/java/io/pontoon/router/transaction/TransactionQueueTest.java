package io.pontoon.router.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.router.transaction.TransactionQueue.Batch;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Transactions are named by their keys: a small letter is read, a capital one may be changed. */
class TransactionQueueTest {
  /** {@code name}: the keys, and perhaps a number that makes it alone. */
  private record Member(int number, String name) implements TransactionQueue.Member<Member> {
    @Override
    public Map<ByteBuffer, Boolean> keys() {
      Map<ByteBuffer, Boolean> keys = new LinkedHashMap<>();
      name.chars()
          .filter(Character::isLetter)
          .forEach(c -> keys.put(key(c), Character.isUpperCase(c)));
      return keys;
    }

    private static ByteBuffer key(int c) {
      return ByteBuffer.wrap(new byte[] {(byte) Character.toLowerCase(c)});
    }

    @Override
    public int bytes() {
      return name.length();
    }

    @Override
    public boolean mayJoin(Member first) {
      return !name.endsWith("!") && !first.name.endsWith("!");
    }
  }

  private final TransactionQueue<Member> queue = new TransactionQueue<>();
  private int numbers;

  private Batch<Member> add(String name) {
    return queue.add(new Member(++numbers, name));
  }

  private static List<String> names(List<Batch<Member>> batches) {
    return batches.stream()
        .map(batch -> String.join("+", batch.members().stream().map(Member::name).toList()))
        .toList();
  }

  @Test
  void whoWantsOtherKeysNeedNotWait() {
    assertEquals(List.of("AB"), names(List.of(add("AB"))));
    assertEquals(List.of("CD"), names(List.of(add("CD"))));
  }

  @Test
  void thoseThatHaveWaitedForTheSameKeyLeaveAsOne() {
    Batch<Member> first = add("AB");
    assertNull(add("AC"));
    assertNull(add("AD"));
    assertNull(add("BE"));
    assertEquals(List.of("AC+AD", "BE"), names(queue.end(first)));
    assertTrue(queue.isEmpty());
  }

  @Test
  void manyMayReadAKey() {
    Batch<Member> first = add("aB");
    Batch<Member> second = add("aC");
    assertNull(add("AD"));
    assertNull(add("aE"), "it came behind one who wants to change the key");
    assertEquals(List.of(), names(queue.end(first)));
    assertEquals(List.of("AD+aE"), names(queue.end(second)));
  }

  @Test
  void oneWithConditionsLeavesAlone() {
    Batch<Member> first = add("A");
    assertNull(add("AB!"));
    assertNull(add("AB"));
    assertNull(add("BC"));
    List<Batch<Member>> next = queue.end(first);
    assertEquals(List.of("AB!"), names(next));
    assertEquals(List.of("AB+BC"), names(queue.end(next.getFirst())));
  }

  @Test
  void whoGivesUpHoldsNobodyUp() {
    Batch<Member> first = add("A");
    assertNull(add("AB"));
    assertNull(add("BC"));
    assertEquals(1, queue.removeIf(each -> each.name().equals("AB")).size());
    assertEquals(List.of("BC"), names(queue.next()));
    assertEquals(List.of(), names(queue.end(first)));
  }

  /** Whoever wants a key gets it in the order in which they came, and never with another one. */
  @Test
  void eachKeyIsGivenInOrder() {
    Random random = new Random(20261223);
    for (int round = 0; round < 300; round++) {
      TransactionQueue<Member> queue = new TransactionQueue<>();
      ArrayDeque<Batch<Member>> underWay = new ArrayDeque<>();
      List<Member> left = new ArrayList<>();
      int count = 30;
      for (int i = 0; i < count || !underWay.isEmpty(); i++) {
        if (i < count) {
          StringBuilder name = new StringBuilder();
          for (int key = 0; key < 5; key++) {
            if (random.nextInt(3) == 0) {
              name.append((char) ((random.nextInt(3) == 0 ? 'a' : 'A') + key));
            }
          }
          Batch<Member> batch =
              queue.add(new Member(i, name.append(random.nextInt(4) == 0 ? "!" : "").toString()));
          leave(batch == null ? List.of() : List.of(batch), underWay, left);
        }
        if (!underWay.isEmpty() && (i >= count || random.nextBoolean())) {
          Batch<Member> over = random.nextBoolean() ? underWay.pollFirst() : underWay.pollLast();
          leave(queue.end(over), underWay, left);
        }
      }
      assertEquals(count, left.size());
      assertTrue(queue.isEmpty());
    }
  }

  private static void leave(
      List<Batch<Member>> batches, ArrayDeque<Batch<Member>> underWay, List<Member> left) {
    for (Batch<Member> batch : batches) {
      for (Batch<Member> other : underWay) {
        Set<ByteBuffer> shared = new HashSet<>(written(batch));
        shared.retainAll(keys(other));
        assertTrue(shared.isEmpty(), () -> batch.members() + " and " + other.members());
      }
      underWay.add(batch);
      for (Member member : batch.members()) {
        for (Member before : left) {
          Set<ByteBuffer> shared = new HashSet<>(member.keys().keySet());
          shared.retainAll(before.keys().keySet());
          boolean changed =
              shared.stream().anyMatch(key -> member.keys().get(key) || before.keys().get(key));
          assertTrue(!changed || before.number() < member.number(), () -> before + " " + member);
        }
        left.add(member);
      }
    }
  }

  private static Set<ByteBuffer> keys(Batch<Member> batch) {
    Set<ByteBuffer> keys = new HashSet<>();
    batch.members().forEach(member -> keys.addAll(member.keys().keySet()));
    return keys;
  }

  private static Set<ByteBuffer> written(Batch<Member> batch) {
    Set<ByteBuffer> keys = new HashSet<>();
    batch.members().forEach(m -> m.keys().forEach((key, changes) -> addIf(keys, key, changes)));
    return keys;
  }

  private static void addIf(Set<ByteBuffer> keys, ByteBuffer key, boolean changes) {
    if (changes) {
      keys.add(key);
    }
  }
}
