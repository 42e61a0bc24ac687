//! The services of ../README.md in Rust.
#![allow(deprecated, reason = "the old SDK only has services that are traits")]

mod shapes;

use restate_sdk::{context::RequestTarget, prelude::*};
use shapes::{Order, changed::Shapes as _, original::Shapes as _};
use std::{
    env,
    time::{Duration, UNIX_EPOCH},
};

#[derive(Clone, Copy)]
struct Revision(usize);

#[restate_sdk::service]
trait Caller {
    async fn read(request: String) -> HandlerResult<Json<Order>>;
}

impl Caller for Revision {
    async fn read(&self, ctx: Context<'_>, request: String) -> HandlerResult<Json<Order>> {
        let (handler, body) = request.split_once('|').ok_or("missing body")?;
        let target = RequestTarget::service("Shapes", handler);
        Ok(ctx.request(target, Vec::from(body)).call().await?)
    }
}

#[restate_sdk::service]
trait Jobs {
    async fn work(job: String) -> HandlerResult<String>;
    async fn poll(ready_at_ms: u64) -> HandlerResult<()>;
}

impl Jobs for Revision {
    async fn work(&self, _: Context<'_>, job: String) -> HandlerResult<String> {
        assert!(self.0 == 0, "broken release");
        Ok(job)
    }

    async fn poll(&self, ctx: Context<'_>, ready_at_ms: u64) -> HandlerResult<()> {
        let ask = || async move {
            if UNIX_EPOCH.elapsed()? < Duration::from_millis(ready_at_ms) {
                return Err("not ready".into());
            }
            Ok(())
        };
        Ok(ctx.run(ask).await?)
    }
}

#[restate_sdk::workflow]
trait Flow {
    async fn run(programs: String) -> HandlerResult<()>;
    #[shared]
    async fn approve(answer: String) -> HandlerResult<()>;
}

impl Flow for Revision {
    async fn run(&self, mut ctx: WorkflowContext<'_>, programs: String) -> HandlerResult<()> {
        let program = programs.split('|').nth(self.0).ok_or("missing program")?;
        for word in program.split_whitespace() {
            step(&mut ctx, word, self.0)
                .await
                .inspect_err(|_| println!("@caught"))?;
        }
        Ok(())
    }

    async fn approve(&self, ctx: SharedWorkflowContext<'_>, answer: String) -> HandlerResult<()> {
        ctx.resolve_promise("approval", answer);
        Ok(())
    }
}

async fn step(ctx: &mut WorkflowContext<'_>, word: &str, revision: usize) -> HandlerResult<()> {
    match word {
        "get" => _ = ctx.get::<String>("id").await?,
        "set" => {
            let id = ctx.rand_uuid();
            ctx.set("id", id.to_string());
        }
        "sleep" => ctx.sleep(Duration::from_millis(1)).await?,
        "call" => ctx.service_client::<JobsClient>().poll(0).call().await?,
        "promise" => _ = ctx.promise::<String>("approval").await?,
        "awakeable" => _ = ctx.awakeable::<String>().1.await,
        "fail" => return Err(TerminalError::new("refused").into()),
        "throw" => return Err("defect".into()),
        _ => {
            let is_blocked = word == "blocked" && revision == 0;
            let execute = move || async move {
                println!("@step");
                if is_blocked {
                    return Err("blocked".into());
                }
                Ok(())
            };
            ctx.run(execute).name(word).await?;
        }
    }
    Ok(())
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn std::error::Error>> {
    let revision = Revision(env::var("REVISION")?.parse()?);
    let endpoint = match revision.0 {
        0 => Endpoint::builder().bind(shapes::original::Echo.serve()),
        _ => Endpoint::builder().bind(shapes::changed::Echo.serve()),
    }
    .bind(Caller::serve(revision))
    .bind(Jobs::serve(revision))
    .bind(Flow::serve(revision));
    let address = format!("127.0.0.1:{}", env::var("PORT")?).parse()?;
    HttpServer::new(endpoint.build())
        .listen_and_serve(address)
        .await;
    Ok(())
}
