package io.pontoon.node.command.vector;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.command.collection.Rejection;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.command.type.ModuleDataType;
import io.pontoon.node.store.check.StoredValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The data type of vector sets. */
@NullMarked
public final class VectorSetType implements ModuleDataType {
  /** The heap overhead of an element during RESTORE, in bytes. */
  private static final int ELEMENT_HEAP = 96;

  private static final int STEPS_OF_INSERTION = 6 * Work.STEPS_OF_ELEMENT;

  @Override
  public ModuleType module() {
    return ModuleType.VECTOR_SET;
  }

  @Override
  public void bind(Binder binder) {
    binder.bind("vadd", Rejection.catching(x -> new VectorAdd(x).run()));
    binder.bind("vsim", Rejection.catching(SimilarityQuery::similar));
    binder.bind("vlinks", Rejection.catching(SimilarityQuery::links));
    binder.bind("vrandmember", Rejection.catching(RandomMembers::run));
    binder.bind("vrem", Rejection.catching(VectorCommands::remove));
    binder.bind("vsetattr", Rejection.catching(VectorCommands::setAttributes));
    binder.bind("vgetattr", Rejection.catching(VectorCommands::getAttributes));
    binder.bind("vismember", Rejection.catching(VectorCommands::isMember));
    binder.bind("vemb", Rejection.catching(VectorCommands::embedding));
    binder.bind("vcard", Rejection.catching(VectorCommands::cardinality));
    binder.bind("vdim", Rejection.catching(VectorCommands::dimension));
    binder.bind("vinfo", Rejection.catching(VectorCommands::info));
    binder.bind("vrange", Rejection.catching(VectorCommands::range));
  }

  @Override
  public long elementsOfDump(Execution x, long entry) {
    return DumpLinks.elementsOfWork(new VectorSet(x.keyspace, entry).elements.size());
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    ElementPages elements = new VectorSet(to.keyspace(), entry).elements;
    SetFormat format = elements.format();
    long least = format.matrixCells() * Float.BYTES + (long) elements.size() * format.storedBytes();
    if (!to.limit().test((int) Math.min(least, Integer.MAX_VALUE))) {
      return false;
    }

    VectorSetDump dump = new VectorSetDump(format, elements.size(), elements.withAttributes() > 0);
    ModuleOutput out = dump.write(to.writer());
    try (DumpLinks graph = new DumpLinks(elements, to.keyspace().effort(), to.isBackup())) {
      for (int number = 0; number < elements.size(); number++) {
        VectorElement element = elements.get(number);
        int[] links = graph.of(number);
        if (!to.fits(element.bytes() + VectorSetDump.overhead(links.length))) {
          return false;
        }
        dump.writeElement(out, number, element, links);
      }
    }
    out.end();
    return true;
  }

  @Override
  public Runnable restore(Execution x, ModuleInput in) {
    VectorSetDump dump = VectorSetDump.read(in);
    if (dump.format().matrixCells() > SetFormat.MATRIX_CELLS_MAX) {
      throw new TooLargeException(SetFormat.MATRIX_TOO_LARGE);
    }
    List<VectorElement> all = new ArrayList<>();
    for (long heap = 0; all.size() < dump.size(); ) {
      VectorElement next = dump.readElement(in);
      heap += ELEMENT_HEAP + next.bytes();
      if (Math.max(next.name().length, next.attributes().length) > VectorElement.TEXT_MAX) {
        throw new TooLargeException(VectorElement.TOO_LARGE);
      } else if (heap > x.limits.unpackedMax()) {
        throw new TooLargeException(x.limits.tooLongToRestore());
      }
      all.add(next);
    }
    return () -> {
      VectorSet set =
          VectorSet.create(x, dump.format(), VectorSet.DEFAULT_EF_CONSTRUCTION, all.getFirst());
      for (VectorElement each : all.subList(1, all.size())) {
        x.spend(STEPS_OF_INSERTION);
        set.put(x, set.find(each.name()), each);
      }
    };
  }

  @Override
  public void check(StoredValue value) {
    new VectorSetCheck(value).run();
  }
}
