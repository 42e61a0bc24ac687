import com.fasterxml.jackson.annotation.JsonProperty;
import dev.restate.common.*;
import dev.restate.common.function.ThrowingBiFunction;
import dev.restate.sdk.*;
import dev.restate.sdk.HandlerRunner;
import dev.restate.sdk.common.*;
import dev.restate.sdk.endpoint.Endpoint;
import dev.restate.sdk.endpoint.definition.*;
import dev.restate.sdk.http.vertx.RestateHttpServer;
import dev.restate.serde.*;
import dev.restate.serde.jackson.JacksonSerdeFactory;
import java.time.Duration;
import java.util.*;

/**
 * The services of the README in Java. They have no annotations, because REVISION decides their
 * types.
 */
public final class Main {
  static final int REVISION = Integer.parseInt(System.getenv("REVISION"));
  static final StateKey<String> ID = StateKey.of("id", String.class);
  static final DurablePromiseKey<String> APPROVAL = DurablePromiseKey.of("approval", String.class);

  record Order(String sku, int quantity, String note) {}

  enum Product {
    tea,
    rice
  }

  interface Changed {
    record AddedOptional(String sku, int quantity, String note, String coupon) {}

    record AddedRequired(
        String sku, int quantity, String note, @JsonProperty(required = true) String currency) {}

    record RemovedOptional(String sku, int quantity) {}

    record RemovedRequired(String sku, String note) {}

    record Renamed(String sku, int amount, String note) {}

    record Retyped(int sku, int quantity, String note) {}

    record Widened(String sku, double quantity, String note) {}

    record Formatted(UUID sku, int quantity, String note) {}

    record Enumerated(Product sku, int quantity, String note) {}

    record Listed(List<String> sku, int quantity, String note) {}
  }

  static ServiceDefinition shapes() {
    var handlers = new ArrayList<HandlerDefinition<?, ?>>();
    for (var changed : Changed.class.getClasses()) {
      Class<?> shape = REVISION == 0 ? Order.class : changed;
      handlers.add(echo(changed.getSimpleName(), shape));
    }
    for (var name : REVISION == 0 ? List.of("Used", "Unused") : List.of("Added")) {
      handlers.add(echo(name, Order.class));
    }
    return ServiceDefinition.of("Shapes", ServiceType.SERVICE, handlers);
  }

  static <T> HandlerDefinition<T, T> echo(String name, Class<T> shape) {
    return handler(name, shape, shape, (ctx, value) -> value);
  }

  static Order read(Context ctx, String request) {
    var parts = request.split("\\|");
    var target = Target.service("Shapes", parts[0]);
    return ctx.call(Request.of(target, Serde.RAW, TypeTag.of(Order.class), parts[1].getBytes()))
        .await();
  }

  static String work(Context ctx, String job) {
    if (REVISION == 1) throw new IllegalStateException("broken release");
    return job;
  }

  static String poll(Context ctx, long readyAtMs) {
    ctx.run(() -> {
      if (System.currentTimeMillis() < readyAtMs) throw new IllegalStateException("not ready");
    });
    return "ready";
  }

  static String run(WorkflowContext ctx, String programs) {
    try {
      for (var word : programs.split("\\|")[REVISION].split(" ")) step(ctx, word);
      return "done";
    } catch (Exception e) {
      System.out.println("@caught");
      throw e;
    }
  }

  static String approve(SharedWorkflowContext ctx, String answer) {
    ctx.promiseHandle(APPROVAL).resolve(answer);
    return answer;
  }

  static void step(WorkflowContext ctx, String word) {
    switch (word) {
      case "get" -> ctx.get(ID);
      case "set" -> ctx.set(ID, ctx.random().nextUUID().toString());
      case "sleep" -> ctx.sleep(Duration.ofMillis(1));
      case "call" -> ctx.call(Request.of(Target.service("Jobs", "poll"), "0".getBytes())).await();
      case "promise" -> ctx.promise(APPROVAL).future().await();
      case "awakeable" -> {
        try {
          ctx.awakeable(String.class).await();
        } catch (TerminalException canceled) {
          // The workflow continues after its cancellation.
        }
      }
      case "fail" -> throw new TerminalException("refused");
      case "throw" -> throw new IllegalStateException("defect");
      default ->
          ctx.run(
              word,
              () -> {
                System.out.println("@step");
                if (word.equals("blocked") && REVISION == 0)
                  throw new IllegalStateException("blocked");
              });
    }
  }

  static <C extends Context, I, O> HandlerDefinition<I, O> handler(
      String name, Class<I> input, Class<O> output, ThrowingBiFunction<C, I, O> body) {
    var json = JacksonSerdeFactory.DEFAULT;
    var type = name.equals("run") ? HandlerType.WORKFLOW : HandlerType.SHARED;
    return HandlerDefinition.of(
        name, type, json.create(input), json.create(output), HandlerRunner.of(body, json, null));
  }

  public static void main(String[] args) {
    var read = handler("read", String.class, Order.class, Main::read);
    var work = handler("work", String.class, String.class, Main::work);
    var poll = handler("poll", Long.class, String.class, Main::poll);
    var run = handler("run", String.class, String.class, Main::run);
    var approve = handler("approve", String.class, String.class, Main::approve);
    var endpoint =
        Endpoint.builder()
            .bind(shapes())
            .bind(ServiceDefinition.of("Caller", ServiceType.SERVICE, List.of(read)))
            .bind(ServiceDefinition.of("Jobs", ServiceType.SERVICE, List.of(work, poll)))
            .bind(ServiceDefinition.of("Flow", ServiceType.WORKFLOW, List.of(run, approve)));
    RestateHttpServer.fromEndpoint(endpoint)
        .listen(Integer.parseInt(System.getenv("PORT")), "127.0.0.1");
  }
}
