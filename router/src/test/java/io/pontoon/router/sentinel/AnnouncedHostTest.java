package io.pontoon.router.sentinel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.common.config.HostPort;
import io.pontoon.common.config.StartupException;
import io.pontoon.router.sentinel.SentinelView.Watched;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
final class AnnouncedHostTest {
  @ParameterizedTest
  @CsvSource({
    "'', 0.0.0.0, 127.0.0.1, true",
    "'', 10.1.2.3, 10.1.2.3, false",
    "127.0.0.1, 0.0.0.0, 127.0.0.1, false",
    "*.data.pod, 10.1.2.3, 10-1-2-3.data.pod, false",
    "*.data.pod, fd00::5, fd00--5.data.pod, false"
  })
  void theHostIsTheSettingOrTheAddressTowardsTheNodes(
      String setting, String bind, String expected, boolean isLocal) {
    assertEquals(
        Optional.of(new AnnouncedHost(expected, isLocal)),
        AnnouncedHost.find(
            setting, InetAddress.ofLiteral(bind), List.of(new HostPort("127.0.0.1", 7001))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0.0.0", "::", "a b", "a.*", "*"})
  void whatNoClientCanConnectToIsRefused(String setting) {
    assertThrows(StartupException.class, () -> AnnouncedHost.check(setting));
  }

  @ParameterizedTest
  @CsvSource({"true, 10.1.2.3", "false, 127.0.0.1"})
  void aRemoteClientIsNotSentToLoopbackUnlessThatWasSet(boolean isLocal, String expected) {
    Candidate self = new Candidate("1", new HostPort("127.0.0.1", 26379), 6379, 1, true, isLocal);
    SentinelView view =
        new SentinelView("m", self, new Watched(self, false), List.of(), List.of(), 1);
    InetSocketAddress local = new InetSocketAddress(InetAddress.ofLiteral("10.1.2.3"), 26379);
    assertEquals(
        new HostPort(expected, 6379), view.seenAt(local, self).master().router().clients());
  }
}
