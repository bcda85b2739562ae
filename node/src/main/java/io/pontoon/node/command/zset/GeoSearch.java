package io.pontoon.node.command.zset;

import static io.pontoon.node.command.Execution.WRONG_TYPE;
import static io.pontoon.node.store.Keyspace.ABSENT;
import static io.pontoon.node.store.index.ValueType.SORTED_SET;

import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.SortedSets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Which places lie in a circle, a box or a polygon: GEOSEARCH, GEORADIUS and their like. */
final class GeoSearch {
  private enum Form {
    /** key longitude latitude radius unit. */
    AROUND_POINT,
    /** key member radius unit. */
    AROUND_MEMBER,
    /** key, then options alone. */
    SEARCH
  }

  private static final int NO_KEY = -1;
  private static final int EDGES_PER_ELEMENT = 64;
  private static final byte[] NONE = {};

  /** What a place that was found takes on the heap beside its name. */
  private static final int OVERHEAD = 64;

  private record Place(byte[] member, double score, double distance) {}

  private final Execution x;
  private final Form form;

  /** Whether the options may name a key that keeps the result. */
  private final boolean mayStore;

  private long set;
  private final double[] center = new double[2];
  private boolean hasCenter;
  private double unit;
  private double width = -1;
  private double height;
  private boolean isCircle;

  /** Null unless BYPOLYGON is given. */
  private GeoPolygon polygon;

  private boolean withDistance;
  private boolean withHash;
  private boolean withPlace;
  private boolean takesAny;
  private boolean storesDistance;

  /** 1: the nearest first, -1: the farthest, 0: as they are found. */
  private int order;

  private long count;
  private int storeKey = NO_KEY;

  private GeoSearch(Execution x, Form form, boolean mayStore) {
    this.x = x;
    this.form = form;
    this.mayStore = mayStore;
  }

  static void bind(Binder binder) {
    binder.bind("georadius", x -> new GeoSearch(x, Form.AROUND_POINT, true).run(0));
    binder.bind("georadius_ro", x -> new GeoSearch(x, Form.AROUND_POINT, false).run(0));
    binder.bind("georadiusbymember", x -> new GeoSearch(x, Form.AROUND_MEMBER, true).run(0));
    binder.bind("georadiusbymember_ro", x -> new GeoSearch(x, Form.AROUND_MEMBER, false).run(0));
    binder.bind("geosearch", x -> new GeoSearch(x, Form.SEARCH, false).run(0));
    binder.bind("geosearchstore", x -> new GeoSearch(x, Form.SEARCH, true).run(1));
  }

  private void run(int key) {
    set = x.use(key, SORTED_SET);
    storeKey = key == 1 ? 0 : NO_KEY;
    if (set == WRONG_TYPE || !readBegin(key + 1) || !isSound()) {
      return;
    }
    if (set == ABSENT) {
      if (storeKey == NO_KEY) {
        x.reply.array(0);
      } else {
        store(List.of());
      }
      return;
    }
    if (count > 0 && order == 0 && !takesAny) {
      order = 1;
    }
    List<Place> places = search();
    if (places == null) {
      return;
    }
    if (order != 0) {
      Comparator<Place> nearest = Comparator.comparingDouble(Place::distance);
      x.spend(Work.ofSorting(places.size()));
      places.sort(x.keyspace.effort().reporting(order > 0 ? nearest : nearest.reversed()));
    }
    if (count > 0 && count < places.size()) {
      places = places.subList(0, (int) count);
    }
    if (storeKey == NO_KEY) {
      reply(places);
    } else {
      store(places);
    }
  }

  private boolean readBegin(int first) {
    if (form == Form.SEARCH) {
      return readOptions(first);
    }
    int radius = first + (form == Form.AROUND_POINT ? 2 : 1);
    isCircle = true;
    if (form == Form.AROUND_POINT && !GeoCommands.readPlace(x, first, center)) {
      return false;
    }
    boolean isRead =
        form == Form.AROUND_MEMBER && (set == ABSENT || !readMember(first))
            ? set == ABSENT
            : readRadius(radius);
    return isRead && readOptions(radius + 2);
  }

  private boolean readMember(int i) {
    if (!SortedSetCommands.find(x, set, i)) {
      x.reply.error("ERR could not decode requested zset member");
      return false;
    }
    double score = x.keyspace.sortedSets().score();
    center[0] = Geohash.longitude(score);
    center[1] = Geohash.latitude(score);
    return true;
  }

  private double length(int i, String what) {
    Args args = x.args;
    double length = Doubles.parse(args.array(), args.offset(i), args.length(i));
    if (Double.isNaN(length)) {
      x.reply.error("ERR need numeric " + what);
    }
    return length;
  }

  private boolean readRadius(int i) {
    double radius = length(i, "radius");
    if (Double.isNaN(radius)) {
      return false;
    }
    if (radius < 0) {
      x.reply.error("ERR radius cannot be negative");
      return false;
    }
    unit = GeoCommands.unit(x, i + 1);
    width = 2 * radius * unit;
    height = width;
    isCircle = true;
    return unit != 0;
  }

  private boolean readBox(int i) {
    double wide = length(i, "width");
    double high = Double.isNaN(wide) ? wide : length(i + 1, "height");
    if (Double.isNaN(high)) {
      return false;
    }
    if (wide < 0 || high < 0) {
      x.reply.error("ERR height or width cannot be negative");
      return false;
    }
    unit = GeoCommands.unit(x, i + 2);
    width = wide * unit;
    height = high * unit;
    isCircle = false;
    return unit != 0;
  }

  private boolean readOptions(int first) {
    for (int i = first; i < x.args.count(); ) {
      int read = readFlag(i) ? 1 : readOption(i, x.args.count() - i - 1);
      if (read == 0) {
        return false;
      }
      i += read;
    }
    return true;
  }

  private boolean readFlag(int i) {
    Args args = x.args;
    if (args.is(i, "WITHDIST")) {
      withDistance = true;
    } else if (args.is(i, "WITHHASH")) {
      withHash = true;
    } else if (args.is(i, "WITHCOORD")) {
      withPlace = true;
    } else if (args.is(i, "ANY")) {
      takesAny = true;
    } else if (args.is(i, "ASC")) {
      order = 1;
    } else if (args.is(i, "DESC")) {
      order = -1;
    } else if (form == Form.SEARCH && mayStore && args.is(i, "STOREDIST")) {
      storesDistance = true;
    } else {
      return false;
    }
    return true;
  }

  /** How many arguments an option takes; 0 when the error is the reply. */
  private int readOption(int i, int behind) {
    Args args = x.args;
    boolean searches = form == Form.SEARCH;
    if (args.is(i, "COUNT") && behind > 0) {
      return readCount(i + 1) ? 2 : 0;
    }
    if (!searches && mayStore && behind > 0 && (args.is(i, "STORE") || args.is(i, "STOREDIST"))) {
      storeKey = i + 1;
      storesDistance = args.is(i, "STOREDIST");
      return 2;
    }
    if (searches && !hasCenter && args.is(i, "FROMMEMBER") && behind > 0) {
      hasCenter = true;
      return set == ABSENT || readMember(i + 1) ? 2 : 0;
    }
    if (searches && !hasCenter && args.is(i, "FROMLONLAT") && behind > 1) {
      hasCenter = true;
      return GeoCommands.readPlace(x, i + 1, center) ? 3 : 0;
    }
    if (searches && width < 0 && args.is(i, "BYRADIUS") && behind > 1) {
      return readRadius(i + 1) ? 3 : 0;
    }
    if (searches && width < 0 && args.is(i, "BYBOX") && behind > 2) {
      return readBox(i + 1) ? 4 : 0;
    }
    boolean mayBePolygon = searches && width < 0 && !hasCenter && x.acceptsNewOptions();
    if (mayBePolygon && args.is(i, "BYPOLYGON") && behind > 1) {
      polygon = GeoPolygon.parse(x, i + 1);
      hasCenter = true;
      width = 0;
      unit = 1;
      return polygon == null ? 0 : 2 + 2 * polygon.size();
    }
    x.reply.error(Errors.SYNTAX);
    return 0;
  }

  private boolean readCount(int i) {
    if (!x.parser.integer(i)) {
      return false;
    }
    count = x.parser.number;
    if (count <= 0) {
      x.reply.error("ERR COUNT must be > 0");
    }
    return count > 0;
  }

  private boolean isSound() {
    String name = x.spec().name().toLowerCase(Locale.ROOT);
    String error = null;
    if (storeKey != NO_KEY && (withDistance || withHash || withPlace)) {
      error =
          (form == Form.SEARCH ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
              + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options";
    } else if (form == Form.SEARCH && !hasCenter) {
      error = "exactly one of FROMMEMBER or FROMLONLAT can be specified for " + name;
    } else if (form == Form.SEARCH && width < 0) {
      error = "exactly one of BYRADIUS and BYBOX can be specified for " + name;
    } else if (takesAny && count == 0) {
      error = "the ANY argument requires COUNT argument";
    }
    if (error != null) {
      x.reply.error("ERR " + error);
    }
    return error == null;
  }

  /** Null when the error is the reply. */
  private List<Place> search() {
    SortedSets sets = x.keyspace.sortedSets();
    GeoArea area =
        polygon != null
            ? polygon.enclosingCircle()
            : new GeoArea(center[0], center[1], isCircle, width, height);
    List<Place> places = new ArrayList<>();
    long most = takesAny ? count : Long.MAX_VALUE;
    long[] bytes = {0};
    long[] tested = {0};
    for (GeoArea.Range range : area.cover()) {
      if (places.size() < most && bytes[0] <= x.limits.transientMax()) {
        sets.visit(
            set,
            sets.rank(set, range.from(), NONE, 0, 0),
            member -> {
              double score = member.score();
              if (score >= range.to()) {
                return false;
              }
              double distance = area.distanceOf(Geohash.longitude(score), Geohash.latitude(score));
              tested[0]++;
              x.spend(Work.STEPS_OF_ELEMENT);
              x.keyspace.effort().report(Work.of(0, edgeWork(1)));
              if (!Double.isNaN(distance) && isInPolygon(score)) {
                byte[] name = new byte[member.length()];
                member.read(name, 0);
                places.add(new Place(name, score, distance));
                bytes[0] += OVERHEAD + name.length;
              }
              return places.size() < most
                  && bytes[0] <= x.limits.transientMax()
                  && edgeWork(tested[0]) <= x.limits.elementsMax();
            });
      }
    }
    if (bytes[0] > x.limits.transientMax()) {
      x.reply.error("ERR too many places lie there, use COUNT with ANY or a smaller area");
      return null;
    }
    return polygon == null || x.mayLookAt(edgeWork(tested[0])) ? places : null;
  }

  private boolean isInPolygon(double score) {
    return polygon == null || polygon.contains(Geohash.longitude(score), Geohash.latitude(score));
  }

  /** The work of testing so many places against the polygon's edges, in elements looked at. */
  private long edgeWork(long places) {
    return polygon == null ? 0 : places * polygon.size() / EDGES_PER_ELEMENT;
  }

  private void reply(List<Place> places) {
    int parts = 1 + (withDistance ? 1 : 0) + (withHash ? 1 : 0) + (withPlace ? 1 : 0);
    x.reply.array(places.size());
    for (Place place : places) {
      if (!x.result.fits(place.member.length)) {
        return;
      }
      if (parts > 1) {
        x.spend(Work.of(0, parts));
        x.reply.array(parts);
      }
      x.reply.bulk(place.member);
      if (withDistance) {
        GeoCommands.replyDistance(x, place.distance / unit);
      }
      if (withHash) {
        x.reply.integer((long) place.score);
      }
      if (withPlace) {
        GeoCommands.replyPlace(x, place.score);
      }
    }
  }

  private void store(List<Place> places) {
    StoredSortedSet result = new StoredSortedSet(x, storeKey);
    for (Place place : places) {
      double score = storesDistance ? place.distance / unit : place.score;
      if (!result.add(score, place.member, place.member.length)) {
        break;
      }
    }
    result.store();
  }
}
