// Prints errors, headers and settings as Java does by default. See README.md.

import java.net.http.HttpHeaders;
import java.sql.DriverManager;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

static final String SECRET = "Zq8xV2mKp4R7Lw";

record Settings(String user, String password, int port) {}

record Client(String id, Optional<String> clientSecret, List<String> apiKeys) {}

record Usage(int maxTokens, String tokenType, Optional<String> refreshToken) {}

void show(String kind, Object... texts) {
  for (var text : texts) IO.println("--- " + kind + "\n" + text.toString().strip());
}

String catchError(Callable<?> action) {
  try {
    action.call();
  } catch (Exception error) {
    return error.toString();
  }
  throw new AssertionError("The action did not fail.");
}

void main() throws Exception {
  var headers = new TreeMap<>(Map.of(
      "Accept", List.of("*/*"),
      "Authorization", List.of("Token " + SECRET),
      "Cookie", List.of("theme=dark; sid=" + SECRET),
      "X-Api-Key", List.of("first", SECRET)));
  var properties = new Properties();
  properties.put("spring.datasource.password", SECRET);
  properties.put("sasl.jaas.config", "PlainLoginModule required username=\"app\" password=\"" + SECRET + "\";");
  properties.put("url", "jdbc:postgresql://app:" + SECRET + "@db.example/shop");
  var stored = new StringWriter();
  properties.store(stored, null);
  var xml = new ByteArrayOutputStream();
  properties.storeToXML(xml, null);

  show("secret",
      new Settings("app", SECRET, 5432),
      new Settings("app", "two words " + SECRET, 5432),
      new Client("shop", Optional.of(SECRET), List.of("first", SECRET)),
      new TreeMap<>(Map.of("db.pass", SECRET, "db.user", "app")),
      Map.entry("masterKey", SECRET),
      headers,
      HttpHeaders.of(headers, (_, _) -> true).toString().replaceFirst("@\\w+", "@1b6d3586"),
      properties,
      stored.toString().replaceFirst("#.*\n", ""),
      xml.toString().replaceFirst("(?s).*<properties>", "<properties>"),
      new HttpCookie("JSESSIONID", SECRET),
      new ProcessBuilder("backup", "--password", SECRET, "shop").command(),
      String.join(" ", "java", "-Djavax.net.ssl.keyStorePassword=" + SECRET, "-jar", "shop.jar"),
      catchError(() -> DriverManager.getConnection("jdbc:mysql://db.example/shop?user=app&password=" + SECRET)),
      catchError(() -> DriverManager.getConnection("jdbc:sqlserver://db.example;user=app;password={a;" + SECRET + "}")),
      catchError(() -> DriverManager.getConnection("jdbc:oracle:thin:app/" + SECRET + "@db.example:1521/shop")),
      catchError(() -> new URI("amqp://app:" + SECRET + "@mq.example/a b")));

  var empty = new Settings("app", null, 5432);
  show("harmless",
      empty,
      new Usage(200000, "Bearer", Optional.empty()),
      catchError(() -> empty.password().length()),
      catchError(() -> Files.readString(Path.of("/run/secrets/api-key"))),
      catchError(() -> new SecretKeySpec(new byte[0], "AES")),
      catchError(() -> {
        Cipher.getInstance("AES").init(Cipher.ENCRYPT_MODE, new SecretKeySpec(new byte[5], "AES"));
        return null;
      }),
      catchError(() -> KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(new byte[3]))),
      new RuntimeException("cannot refresh token: " + new SocketTimeoutException("Read timed out")),
      new RuntimeException(new javax.security.auth.login.CredentialExpiredException("Password has expired")));
}
