import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A Kafka-compatible cluster with fault injection, as a JUnit 6 extension:
 *
 * <pre>@RegisterExtension final Lab lab = new Lab("--topic", "orders");</pre>
 *
 * <p>Each test gets a new cluster. With a static field the tests of a class share one, and Spring
 * Boot finds it through spring.kafka.bootstrap-servers. It also works in try-with-resources.
 *
 * <p>Copy this file: it needs Java 25 and JUnit 6. The program is $LOGARIUM, or `logarium` on the
 * PATH. Arguments are JSON, in which ' is read as ". Whatever the lab refuses, or finds not as
 * expected, is an AssertionError.
 */
public final class Lab
    implements AutoCloseable, BeforeAllCallback, AfterEachCallback, AfterAllCallback {
  private static final String SPRING_PROPERTY = "spring.kafka.bootstrap-servers";
  private static final HttpClient HTTP = HttpClient.newBuilder()
      .version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();

  /** `report` is for people, and `json` has everything else. */
  public record Verdict(boolean asExpected, String verdict, String report, Json json) {
    /** Any count that `expect` can limit, such as "acked" or "lost". */
    public long count(String name) {
      return json.get("counts").get(name).number();
    }
  }

  /** The leader is null while there is none. */
  public record Partition(Long leader, List<Long> isr, long highWatermark) {}

  /** A committed record. Key and value are null if they are missing or are not UTF-8. */
  public record Stored(long partition, long offset, String key, String value) {}

  /** The bootstrap.servers of the clients. */
  public final String bootstrap;
  public final String control;
  private final Process process;
  private final Json ready;
  private boolean shared;

  /** Starts `logarium lab` with these options. */
  public Lab(String... options) {
    this(start(options));
  }

  private Lab(Process process) {
    this(process, readyLine(process));
  }

  private Lab(Process process, Json ready) {
    this.process = process;
    this.ready = ready;
    bootstrap = ready.get("bootstrap").text();
    control = ready.get("control").text();
  }

  /** One site of a scenario with several. The whole lab then answers only verdict and judge. */
  public Lab site(String name) {
    return new Lab(process, ready.get("sites").get(name));
  }

  /** Any route of the control port; returns the JSON of the answer. The body may be empty. */
  public String call(String method, String path, String body)
      throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(URI.create(control + path))
        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'))).build();
    var answer = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() >= 300) {
      throw new AssertionError(
          method + " " + path + ": " + Json.parse(answer.body()).get("error").text());
    }
    return answer.body();
  }

  /** Posts a fault or a list of them, and returns the id of the first. */
  public String fault(String fault) throws IOException, InterruptedException {
    return Json.parse(call("POST", "/faults", fault)).get("id").text();
  }

  /** Returns when the conditions are true. `how`: "'within': '30s'", "'after': 'kill'". */
  public String await(String until, String... how) throws IOException, InterruptedException {
    return call("POST", "/wait", object("'until': " + until, how));
  }

  /** Ends all faults, and starts the servers that are down. */
  public void heal() throws IOException, InterruptedException {
    call("DELETE", "/faults", "");
  }

  /** Heals, waits for convergence, and judges. `how`: "'unique': 'key'", ... */
  public Verdict judge(String expect, String... how) throws IOException, InterruptedException {
    var json = Json.parse(call("POST", "/verdict", object("'expect': " + expect, how)));
    return new Verdict((Boolean) json.get("as_expected").value(), json.get("verdict").text(),
        json.get("report").text(), json);
  }

  /** The same, but it fails unless all is as expected. */
  public Verdict verdict(String expect, String... how) throws IOException, InterruptedException {
    var verdict = judge(expect, how);
    if (!verdict.asExpected()) {
      throw new AssertionError(verdict.report());
    }
    return verdict;
  }

  public Partition partition(String topic, int index) throws IOException, InterruptedException {
    for (Json one : Json.parse(call("GET", "/state", "")).get("partitions").list()) {
      if (topic.equals(one.get("topic").text()) && one.get("partition").number() == index) {
        return new Partition(one.get("leader").number(),
            one.get("isr").list().stream().map(Json::number).toList(),
            one.get("high_watermark").number());
      }
    }
    throw new AssertionError("there is no partition " + topic + "-" + index);
  }

  /** What a consumer with read_committed gets, by partition and offset. */
  public List<Stored> records(String topic) throws IOException, InterruptedException {
    return call("GET", "/records/" + topic, "").lines().map(Json::parse)
        .filter(one -> one.get("offset").value() != null)
        .map(one -> new Stored(one.get("partition").number(), one.get("offset").number(),
            one.textOrNull("key"), one.textOrNull("value")))
        .toList();
  }

  /** Ends the cluster. */
  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    process.onExit().join();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    shared = true;
    System.setProperty(SPRING_PROPERTY, bootstrap);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    if (!shared) {
      close();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    // The end of a @Nested class is not that of the class with the field.
    if (context.getParent().flatMap(ExtensionContext::getTestClass).isEmpty()) {
      System.clearProperty(SPRING_PROPERTY);
      close();
    }
  }

  /** The cluster ends when its stdin closes, which the system does even if the test is killed. */
  private static Process start(String... options) {
    var command = new ArrayList<>(List.of(System.getenv().getOrDefault("LOGARIUM", "logarium")));
    command.add("lab");
    command.addAll(List.of(options));
    try {
      return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static Json readyLine(Process process) {
    return process.inputReader(StandardCharsets.UTF_8).lines().findFirst().map(Json::parse)
        .orElseThrow(() -> new IllegalStateException("the lab did not start; its stderr says why"));
  }

  private static String object(String first, String... others) {
    return "{" + first + (others.length == 0 ? "" : ", ") + String.join(", ", others) + "}";
  }

  /** A value of the lab's answers. The standard library has no JSON reader. */
  public record Json(Object value) {
    private static final Pattern TOKEN =
        Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"|[\\[\\]{}]|[^\\s,:\\[\\]{}]+");

    public static Json parse(String text) {
      var tokens = TOKEN.matcher(text);
      tokens.find();
      return read(tokens);
    }

    public Json get(String key) {
      if (!(value instanceof Map<?, ?> members && members.containsKey(key))) {
        throw new AssertionError("the answer has no \"" + key + "\"");
      }
      return (Json) members.get(key);
    }

    public List<Json> list() {
      return ((List<?>) value).stream().map(Json.class::cast).toList();
    }

    public String text() {
      return (String) value;
    }

    public Long number() {
      return (Long) value;
    }

    private String textOrNull(String key) {
      return ((Map<?, ?>) value).containsKey(key) ? get(key).text() : null;
    }

    private static Json read(Matcher tokens) {
      String token = tokens.group();
      if (token.equals("[")) {
        var items = new ArrayList<Json>();
        while (tokens.find() && !tokens.group().equals("]")) {
          items.add(read(tokens));
        }
        return new Json(items);
      }
      if (token.equals("{")) {
        var members = new LinkedHashMap<String, Json>();
        while (tokens.find() && !tokens.group().equals("}")) {
          String key = unescape(tokens.group(1));
          tokens.find();
          members.put(key, read(tokens));
        }
        return new Json(members);
      }
      if (token.startsWith("\"")) {
        return new Json(unescape(tokens.group(1)));
      }
      return new Json(switch (token) {
        case "null" -> null;
        case "true", "false" -> Boolean.valueOf(token);
        default ->
            token.matches("-?\\d{1,18}") ? (Object) Long.valueOf(token) : Double.valueOf(token);
      });
    }

    /** Java has all the escapes of JSON that a lab writes, but the one with four digits. */
    private static String unescape(String text) {
      return Pattern.compile("\\\\(?:u(....)|.)").matcher(text).replaceAll(escape ->
          Matcher.quoteReplacement(escape.group(1) == null ? escape.group().translateEscapes()
              : Character.toString(Integer.parseInt(escape.group(1), 16))));
    }
  }
}
