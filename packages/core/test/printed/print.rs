//! Prints errors, headers and settings as Rust does by default. See README.md.
#![allow(dead_code)]

use std::collections::BTreeMap;
use std::process::Command;
use std::sync::Mutex;
use std::{env, fs, io};

const SECRET: &str = "Zq8xV2mKp4R7Lw";

#[derive(Debug)]
struct Config<T> {
    user: &'static str,
    password: T,
    port: u16,
}

#[derive(Debug)]
struct ApiKey(&'static str);

#[derive(Debug)]
struct Wrapped {
    inner: &'static str,
}

#[derive(Debug)]
enum Auth {
    Token(&'static str),
    Bearer(&'static str),
}

#[derive(Debug)]
enum Failure {
    InvalidToken(io::ErrorKind),
    MissingCredentials { provider: &'static str },
    TooManyTokens { max_tokens: u32, tokens: u32 },
}

fn config<T>(password: T) -> Config<T> {
    Config { user: "app", password, port: 5432 }
}

fn main() {
    let headers = BTreeMap::from([("accept", "*/*"), ("x-api-key", SECRET)]);
    let mut command = Command::new("backup");
    command.env("DB_PASS", SECRET).args(["--password", SECRET, "shop"]);

    for text in [
        format!("{:?}", config(SECRET)),
        format!("{:?}", config(Some(SECRET))),
        format!("{:#?}", config(Some(SECRET))),
        format!("{:?}", config(Ok::<_, ()>(Some(format!("a\")\n{SECRET}"))))),
        format!("{:?}", config(Wrapped { inner: SECRET })),
        format!("{:?}", config(Mutex::new(SECRET))),
        format!("{:?}", config(SECRET.as_bytes())),
        format!("{:?}", ApiKey(SECRET)),
        format!("{:?}", [Auth::Token(SECRET), Auth::Bearer(SECRET)]),
        format!("{headers:?}"),
        format!("{:?}", Vec::from_iter(&headers)),
        format!("{:#?}", Vec::from_iter(&headers)),
        format!("{command:?}"),
        format!("{:?}", io::Error::other(format!("refused {:?}", config(Some(SECRET))))),
        format!("{:?}", Err::<(), _>(format!("{:?}", io::Error::other(format!("{headers:?}"))))),
    ] {
        println!("--- secret\n{text}");
    }

    for text in [
        format!("{:?}", config(None::<&str>)),
        format!("{:?}", Failure::InvalidToken(io::ErrorKind::TimedOut)),
        format!("{:?}", Failure::MissingCredentials { provider: "environment" }),
        format!("{:?}", Failure::TooManyTokens { max_tokens: 64000, tokens: 200000 }),
        format!("cannot read API_TOKEN: {}", env::var("SHOP_API_TOKEN").unwrap_err()),
        format!("cannot read secret: {}", fs::read("/run/secrets/shop").unwrap_err()),
        format!("invalid pin: {}", "12a".parse::<u32>().unwrap_err()),
        format!("invalid signature: {}", String::from_utf8(vec![255]).unwrap_err()),
    ] {
        println!("--- harmless\n{text}");
    }
}
