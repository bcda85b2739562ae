package size;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The driver of size.sh: {@code Size LAUNCHER DIRECTORY [OPTION]… [WORKLOAD]…}. */
final class Size {
  private interface Workload {
    void run(Run run) throws Exception;
  }

  private Size() {}

  private static Map<String, Workload> workloads() {
    Map<String, Workload> all = new LinkedHashMap<>();
    all.put("lanes", Faults::lanes);
    all.put("catch-up", CatchUp::outageThenRebuild);
    all.put("catch-up-saturated", CatchUp::saturated);
    all.put("restart-large", run -> Restart.measure(run, 100_000, Writer.LARGE));
    all.put("restart-small", run -> Restart.measure(run, 10_000_000, 64));
    all.put("writes-1g", run -> Overwrites.diskWrites(run, 1));
    all.put("writes-4g", run -> Overwrites.diskWrites(run, 4));
    all.put("groups", Overwrites::manyGroups);
    all.put("zone", Faults::zone);
    all.put("full-disk", Faults::fullDisk);
    all.put("messages", Messages::measure);
    all.put("add-nodes", Scaling::nodes);
    all.put("add-groups", Scaling::groups);
    all.put("skew", Scaling::skew);
    all.put("busiest-lane", Scaling::busiestLane);
    return all;
  }

  public static void main(String[] args) throws Exception {
    Map<String, Workload> all = workloads();
    List<String> chosen = new ArrayList<>();
    List<String> settings = new ArrayList<>();
    double scale = 1;
    for (int i = 2; i < args.length; i++) {
      boolean hasValue = i + 1 < args.length;
      if (args[i].equals("--list")) {
        all.keySet().forEach(System.out::println);
        return;
      } else if (args[i].equals("--scale") && hasValue) {
        scale = Double.parseDouble(args[++i]);
      } else if (args[i].equals("--set") && hasValue) {
        settings.addAll(List.of("--set", args[++i]));
      } else if (all.containsKey(args[i])) {
        chosen.add(args[i]);
      } else {
        System.err.println("unknown option or workload " + args[i] + "; see --help and --list");
        System.exit(2);
      }
    }
    Run run = new Run(args[0], Path.of(args[1]), scale, settings);
    System.out.println("| Workload | Measured | Target | |\n| --- | --- | --- | --- |");
    for (String name : chosen.isEmpty() ? all.keySet() : chosen) {
      all.get(name).run(run);
    }
    System.exit(run.missed() ? 1 : 0);
  }
}
