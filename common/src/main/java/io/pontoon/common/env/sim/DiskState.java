package io.pontoon.common.env.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** What a {@link SimDisk} holds, and what is to go wrong with it; shared by all its directories. */
final class DiskState {
  final TreeMap<String, SimFile> names = new TreeMap<>();
  TreeMap<String, SimFile> durableNames = new TreeMap<>();
  final List<Runnable> unsyncedNames = new ArrayList<>();
  int life;
  boolean locked;
  long capacity = Long.MAX_VALUE;
  long size = Long.MAX_VALUE;
  long opsUntilFailure = Long.MAX_VALUE;
  boolean lies;
  boolean failSyncs;
  boolean failWrites;
  boolean failReads;
  long opsUntilPowerCut = Long.MAX_VALUE;
  boolean dark;
  DiskWatcher watcher = DiskWatcher.NOBODY;
  long syncs;
  long writes;
}
