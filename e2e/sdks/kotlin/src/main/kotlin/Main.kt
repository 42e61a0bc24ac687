// The services of the README in Kotlin. They have no annotations, because REVISION decides their
// types.
@file:JvmName("Main")

import dev.restate.common.Request
import dev.restate.common.Target
import dev.restate.sdk.common.TerminalException
import dev.restate.sdk.endpoint.Endpoint
import dev.restate.sdk.endpoint.definition.*
import dev.restate.sdk.http.vertx.RestateHttpServer
import dev.restate.sdk.kotlin.*
import dev.restate.sdk.kotlin.HandlerRunner
import dev.restate.serde.Serde
import dev.restate.serde.kotlinx.*
import kotlin.coroutines.cancellation.CancellationException
import kotlin.time.Duration.Companion.milliseconds
import kotlinx.serialization.Serializable

val revision = System.getenv("REVISION").toInt()
val json = KotlinSerializationSerdeFactory()
val id = stateKey<String>("id")
val approval = durablePromiseKey<String>("approval")

enum class Product {
  tea,
  rice,
}

@Serializable class Order(val sku: String, val quantity: Int, val note: String? = null)

@Serializable
class AddedOptional(
    val sku: String,
    val quantity: Int,
    val note: String? = null,
    val coupon: String? = null,
)

@Serializable
class AddedRequired(
    val sku: String,
    val quantity: Int,
    val note: String? = null,
    val currency: String,
)

@Serializable class RemovedOptional(val sku: String, val quantity: Int)

@Serializable class RemovedRequired(val sku: String, val note: String? = null)

@Serializable class Renamed(val sku: String, val amount: Int, val note: String? = null)

@Serializable class Retyped(val sku: Int, val quantity: Int, val note: String? = null)

@Serializable class Widened(val sku: String, val quantity: Double, val note: String? = null)

@Serializable class Narrowed(val sku: String, val quantity: Byte, val note: String? = null)

@Serializable class Enumerated(val sku: Product, val quantity: Int, val note: String? = null)

@Serializable class Listed(val sku: List<String>, val quantity: Int, val note: String? = null)

inline fun <reified I, reified O, C : Context> handler(
    name: String,
    noinline body: suspend (C, I) -> O,
): HandlerDefinition<I, O> =
    HandlerDefinition.of(
        name,
        if (name == "run") HandlerType.WORKFLOW else HandlerType.SHARED,
        json.create(typeTag<I>()),
        json.create(typeTag<O>()),
        HandlerRunner.of(json, runner = body),
    )

inline fun <reified T> echo(name: String) = handler(name) { _: Context, value: T -> value }

inline fun <reified T> changed() =
    T::class.java.name.let { if (revision == 0) echo<Order>(it) else echo<T>(it) }

val shapes =
    listOf(
        changed<AddedOptional>(),
        changed<AddedRequired>(),
        changed<RemovedOptional>(),
        changed<RemovedRequired>(),
        changed<Renamed>(),
        changed<Retyped>(),
        changed<Widened>(),
        changed<Narrowed>(),
        changed<Enumerated>(),
        changed<Listed>(),
    ) + (if (revision == 0) listOf("Used", "Unused") else listOf("Added")).map { echo<Order>(it) }

val read =
    handler("read") { ctx: Context, request: String ->
      val (name, body) = request.split("|")
      val target = Target.service("Shapes", name)
      ctx.call(Request.of(target, Serde.RAW, typeTag<Order>(), body.toByteArray())).await()
    }

val work =
    handler("work") { _: Context, job: String ->
      job.also { check(revision == 0) { "broken release" } }
    }

val poll =
    handler("poll") { ctx: Context, readyAtMs: Long ->
      ctx.runBlock { check(System.currentTimeMillis() >= readyAtMs) { "not ready" } }
    }

val run =
    handler("run") { ctx: WorkflowContext, programs: String ->
      try {
        programs.split("|")[revision].split(" ").forEach { step(ctx, it) }
      } catch (e: Exception) {
        // Each suspension cancels the coroutine.
        if (e !is CancellationException) println("@caught")
        throw e
      }
    }

val approve =
    handler("approve") { ctx: SharedWorkflowContext, answer: String ->
      ctx.promiseHandle(approval).resolve(answer)
    }

suspend fun step(ctx: WorkflowContext, word: String) {
  when (word) {
    "get" -> ctx.get(id)
    "set" -> ctx.set(id, ctx.random().nextUUID().toString())
    "sleep" -> ctx.sleep(1.milliseconds)
    "call" -> ctx.call(Request.of(Target.service("Jobs", "poll"), "0".toByteArray())).await()
    "promise" -> ctx.promise(approval).future().await()
    "awakeable" ->
        try {
          ctx.awakeable<String>().await()
        } catch (_: TerminalException) {
          // The workflow continues after its cancellation.
        }
    "fail" -> throw TerminalException("refused")
    "throw" -> error("defect")
    else ->
        ctx.runBlock(word) {
          println("@step")
          check(word != "blocked" || revision == 1) { "blocked" }
        }
  }
}

fun main() {
  val endpoint =
      Endpoint.builder()
          .bind(ServiceDefinition.of("Shapes", ServiceType.SERVICE, shapes))
          .bind(ServiceDefinition.of("Caller", ServiceType.SERVICE, listOf(read)))
          .bind(ServiceDefinition.of("Jobs", ServiceType.SERVICE, listOf(work, poll)))
          .bind(ServiceDefinition.of("Flow", ServiceType.WORKFLOW, listOf(run, approve)))
  RestateHttpServer.fromEndpoint(endpoint).listen(System.getenv("PORT").toInt(), "127.0.0.1")
}
