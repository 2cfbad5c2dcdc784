import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Kafka-compatible cluster for one test, which breaks when the test says so.
 *
 * <p>Copy this file: it needs Java 17 and nothing else. The program is $LOGARIUM, or `logarium` on
 * the PATH. Arguments are JSON, in which ' is read as ". Whatever the lab refuses, or finds not as
 * expected, is an AssertionError.
 */
public final class Lab implements AutoCloseable {
  private static final HttpClient HTTP = HttpClient.newBuilder()
      .version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();

  /** The bootstrap.servers of the clients. */
  public final String bootstrap;
  public final String control;
  private final Process process;

  /** Starts `logarium lab` with these options. */
  public Lab(String... options) throws IOException, InterruptedException {
    var command = new ArrayList<>(List.of(System.getenv().getOrDefault("LOGARIUM", "logarium")));
    command.add("lab");
    command.addAll(List.of(options));
    // The cluster ends when its stdin closes, which the system does even if the test is killed.
    process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String ready = process.inputReader(StandardCharsets.UTF_8).readLine();
    if (ready == null) {
      throw new IOException(command + " ended with " + process.waitFor() + "; its stderr says why");
    }
    bootstrap = text(ready, "bootstrap");
    control = text(ready, "control");
  }

  /** Any route of the control port; returns the JSON of the answer. The body may be empty. */
  public String call(String method, String path, String body)
      throws IOException, InterruptedException {
    var request = HttpRequest.newBuilder(URI.create(control + path))
        .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'))).build();
    var answer = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
    if (answer.statusCode() >= 300) {
      throw new AssertionError(method + " " + path + ": " + text(answer.body(), "error"));
    }
    return answer.body();
  }

  /** Posts a fault or a list of them, and returns the id of the first. */
  public String fault(String fault) throws IOException, InterruptedException {
    return text(call("POST", "/faults", fault), "id");
  }

  /** Returns when the conditions are true. `how`: "'within': '30s'", "'after': 'kill'". */
  public String await(String until, String... how) throws IOException, InterruptedException {
    return call("POST", "/wait", object("'until': " + until, how));
  }

  /** Ends all faults, and starts who is down. */
  public void heal() throws IOException, InterruptedException {
    call("DELETE", "/faults", "");
  }

  /** Heals, waits for rest, and fails unless all is as expected. `how`: "'unique': 'key'", ... */
  public String verdict(String expect, String... how) throws IOException, InterruptedException {
    String verdict = call("POST", "/verdict", object("'expect': " + expect, how));
    if (!Pattern.compile("\"as_expected\":\\s*true").matcher(verdict).find()) {
      throw new AssertionError(text(verdict, "report"));
    }
    return verdict;
  }

  /** Ends the cluster. */
  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
    process.onExit().join();
  }

  private static String object(String first, String... others) {
    return "{" + first + (others.length == 0 ? "" : ", ") + String.join(", ", others) + "}";
  }

  /** The first text with this key. The standard library has no reader of JSON. */
  private static String text(String json, String key) {
    var found = Pattern.compile("\"" + key + "\":\\s*\"((?:[^\"\\\\]++|\\\\.)*+)").matcher(json);
    if (!found.find()) {
      throw new AssertionError("no \"" + key + "\" in " + json);
    }
    // Java has all the escapes of JSON that a lab writes, but the one with four digits.
    return Pattern.compile("\\\\(?:u(....)|.)").matcher(found.group(1)).replaceAll(escape ->
        Matcher.quoteReplacement(escape.group(1) == null ? escape.group().translateEscapes()
            : Character.toString(Integer.parseInt(escape.group(1), 16))));
  }
}
