package io.pontoon.ops.local;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.tls.Identity;
import io.pontoon.common.tls.PemFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.naming.ldap.Rdn;

/**
 * A certificate authority for tests and trials, in one directory: {@code ca.crt} and {@code
 * ca.key}, and {@code NAME.crt} and {@code NAME.key} for each that it has signed. The JDK's keytool
 * makes them; all keys are P-256, and only their owner may read the files. One thread at a time.
 */
public final class TestAuthority {
  /** The default validity of a certificate. */
  public static final int DAYS = 365;

  /** Below the directory of a cluster on this machine. */
  private static final String LOCAL = "tls";

  /** The names of this machine. */
  public static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1", "::1");

  private static final String CA = "ca";
  private static final int CA_DAYS = 3_650;

  /** keytool wants one; the store lives for a moment, and only its owner may read it. */
  private static final String STORE_PASSWORD = "transient";

  private final Path dir;

  private TestAuthority(Path dir) {
    this.dir = dir.toAbsolutePath();
  }

  /**
   * The authority in this directory, or a new one there.
   *
   * @throws StartupException when the directory cannot be written, here and in all that signs
   */
  public static TestAuthority in(Path dir) throws StartupException {
    TestAuthority authority = new TestAuthority(dir);
    if (!Files.exists(authority.certificate(CA))) {
      authority.make(CA, "Pontoon test authority", CA_DAYS, "bc:c=ca:true", "ku:c=keyCertSign");
    }
    return authority;
  }

  /** Signs {@code server}: what clients are shown, who reach it under these names or addresses. */
  public void server(List<String> hosts, int days) throws StartupException {
    String names =
        hosts.stream()
            .map(host -> (isAddress(host) ? "ip:" : "dns:") + host)
            .collect(Collectors.joining(","));
    make("server", "Pontoon server", days, "san=" + names, "eku=serverAuth");
  }

  private static boolean isAddress(String host) {
    return host.contains(":") || host.matches("[0-9.]+");
  }

  /** Signs {@code peer}: what nodes and routers show each other, with this DNS name. */
  public void peer(String name, int days) throws StartupException {
    make("peer", "Pontoon peer", days, "san=dns:" + name, "eku=serverAuth,clientAuth");
  }

  /** Signs {@code client}, with the user as its common name. */
  public void client(String user, int days) throws StartupException {
    make("client", user, days, "eku=clientAuth");
  }

  /**
   * The settings that turn TLS on for clients and peers, with {@link #server} and {@link #peer}.
   */
  public Map<String, String> settings() {
    return Map.of(
        TlsConfig.CLIENTS_CERT.name(), certificate("server").toString(),
        TlsConfig.CLIENTS_KEY.name(), key("server").toString(),
        TlsConfig.PEERS_CERT.name(), certificate("peer").toString(),
        TlsConfig.PEERS_KEY.name(), key("peer").toString(),
        TlsConfig.PEERS_CA.name(), certificate(CA).toString());
  }

  /** Of {@code ca}, {@code server}, {@code peer} or {@code client}. */
  public Path certificate(String name) {
    return dir.resolve(name + ".crt");
  }

  public Path key(String name) {
    return dir.resolve(name + ".key");
  }

  private void make(String name, String commonName, int days, String... extensions)
      throws StartupException {
    try {
      Files.createDirectories(dir);
      Path file = Files.createTempFile(dir, ".keys", ".p12");
      try {
        KeyStore store = storeWithAuthority(file, !name.equals(CA));
        keytool(file, name, commonName, days, extensions);
        try (InputStream in = Files.newInputStream(file)) {
          store.load(in, STORE_PASSWORD.toCharArray());
        }
        byte[] key = store.getKey(name, STORE_PASSWORD.toCharArray()).getEncoded();
        write(key(name), "PRIVATE KEY", key);
        write(certificate(name), "CERTIFICATE", store.getCertificate(name).getEncoded());
      } finally {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw StartupException.storage("cannot write in " + dir + ": " + ErrorText.of(e), e);
    } catch (GeneralSecurityException e) {
      throw new StartupException("cannot make a certificate: " + e.getMessage(), e);
    }
  }

  private KeyStore storeWithAuthority(Path file, boolean exists)
      throws IOException, GeneralSecurityException, StartupException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    if (exists) {
      Identity signer = new Identity(PemFile.read(CA, certificate(CA)), PemFile.read(CA, key(CA)));
      store.setKeyEntry(CA, signer.key(), STORE_PASSWORD.toCharArray(), signer.chain());
    }
    try (OutputStream out = Files.newOutputStream(file)) {
      store.store(out, STORE_PASSWORD.toCharArray());
    }
    return store;
  }

  /** Valid from an hour ago on: the clocks of other machines may be behind. */
  private static void keytool(
      Path store, String name, String commonName, int days, String... extensions)
      throws IOException, StartupException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC", "-genkeypair"));
    command.addAll(List.of("-keystore", store.toString(), "-storepass", STORE_PASSWORD));
    command.addAll(List.of("-alias", name, "-dname", "CN=" + Rdn.escapeValue(commonName)));
    command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1"));
    command.addAll(List.of("-sigalg", "SHA256withECDSA"));
    command.addAll(List.of("-startdate", "-1H", "-validity", Integer.toString(days)));
    if (!name.equals(CA)) {
      command.addAll(List.of("-signer", CA, "-ext", "ku:c=digitalSignature"));
    }
    for (String extension : extensions) {
      command.addAll(List.of("-ext", extension));
    }
    Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
    keytool.getOutputStream().close();
    String said = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (keytool.onExit().join().exitValue() != 0) {
      throw new StartupException("cannot make " + name + ".crt: " + said.strip());
    }
  }

  /** By a rename: a process that watches the file never reads half of it. */
  private void write(Path file, String label, byte[] der) throws IOException {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    Path next = Files.createTempFile(dir, ".next", ".pem");
    Files.writeString(
        next, "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n");
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** {@code --tls} of a cluster in {@code home}: adds the settings that are not given. */
  public static void turnOn(Path home, Map<String, String> settings) throws StartupException {
    TestAuthority authority = in(home.resolve(LOCAL));
    if (!Files.exists(authority.certificate("peer"))) {
      authority.server(LOOPBACK, DAYS);
      authority.peer(TlsConfig.PEERS_NAME.defaultText(), DAYS);
    }
    authority.settings().forEach(settings::putIfAbsent);
  }

  /** What redis-cli needs besides the port, at a server with these settings; may be empty. */
  public static String redisCliFlags(TlsConfig config) {
    if (!config.has(TlsConfig.CLIENTS_CERT)) {
      return "";
    }
    Path authority = config.get(TlsConfig.CLIENTS_CERT).resolveSibling("ca.crt");
    return Files.exists(authority) ? " --tls --cacert " + authority : " --tls";
  }
}
