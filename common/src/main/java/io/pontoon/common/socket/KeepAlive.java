package io.pontoon.common.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TCP keepalive with the timing of Redis's {@code tcp-keepalive}: the first probe after that many
 * idle seconds, then three probes at a third of that interval. A peer that has vanished is noticed
 * after twice the configured time.
 */
@NullMarked
public final class KeepAlive {
  private static final Logger log = LoggerFactory.getLogger(KeepAlive.class);
  private static final int PROBES = 3;

  /** The longest idle time that Linux accepts. */
  private static final int SECONDS_MAX = 32_767;

  private KeepAlive() {}

  /**
   * Enables keepalive, or disables it if {@code seconds} is 0. Does nothing for a channel that is
   * not a TCP socket.
   */
  public static void set(Channel channel, long seconds) {
    if (!(channel instanceof SocketChannel)) {
      return;
    }
    ChannelConfig config = channel.config();
    int idle = Math.clamp(seconds, 1, SECONDS_MAX);
    int interval = Math.max(1, idle / PROBES);
    try {
      if (channel instanceof EpollSocketChannel) {
        config.setOption(EpollChannelOption.TCP_KEEPIDLE, idle);
        config.setOption(EpollChannelOption.TCP_KEEPINTVL, interval);
        config.setOption(EpollChannelOption.TCP_KEEPCNT, PROBES);
      } else {
        config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idle);
        config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), interval);
        config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), PROBES);
      }
      config.setOption(ChannelOption.SO_KEEPALIVE, seconds > 0);
    } catch (ChannelException closed) {
      log.debug("cannot set TCP keepalive on {}", channel, closed);
    }
  }
}
