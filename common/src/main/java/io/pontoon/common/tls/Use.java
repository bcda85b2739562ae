package io.pontoon.common.tls;

import io.pontoon.common.config.Setting;
import io.pontoon.common.config.TlsConfig;
import java.nio.file.Path;
import java.util.Locale;

/** With whom a certificate is used, and the settings that name its files. */
enum Use {
  CLIENTS(
      TlsConfig.CLIENTS_CERT, TlsConfig.CLIENTS_KEY, TlsConfig.CLIENTS_CA, TlsConfig.CLIENTS_MODE),
  PEERS(TlsConfig.PEERS_CERT, TlsConfig.PEERS_KEY, TlsConfig.PEERS_CA, TlsConfig.PEERS_MODE);

  final Setting<Path> certificate;
  final Setting<Path> key;
  final Setting<Path> authorities;
  final Setting<TlsConfig.Mode> mode;

  Use(
      Setting<Path> certificate,
      Setting<Path> key,
      Setting<Path> authorities,
      Setting<TlsConfig.Mode> mode) {
    this.certificate = certificate;
    this.key = key;
    this.authorities = authorities;
    this.mode = mode;
  }

  /** As it stands in labels and logs. */
  String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
