//! Both revisions of the service `Shapes`.
#![allow(non_snake_case, reason = "handlers have the names of their types")]
#![allow(dead_code, reason = "the generated clients are not used")]

use restate_sdk::prelude::*;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize, JsonSchema)]
pub struct Order {
    sku: String,
    quantity: i32,
    note: Option<String>,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
enum Product {
    Tea,
    Rice,
}

macro_rules! echoes {
    ($module:ident, $($handler:ident: $shape:ident),*) => {
        pub mod $module {
            use super::*;

            #[restate_sdk::service]
            pub trait Shapes {
                $(async fn $handler(value: Json<$shape>) -> HandlerResult<Json<$shape>>;)*
            }

            pub struct Echo;

            impl Shapes for Echo {
                $(async fn $handler(&self, _: Context<'_>, value: Json<$shape>) -> HandlerResult<Json<$shape>> {
                    Ok(value)
                })*
            }
        }
    };
}

macro_rules! shapes {
    ($($shape:ident $fields:tt)*) => {
        $(#[derive(Serialize, Deserialize, JsonSchema)] pub struct $shape $fields)*
        echoes!(original, Used: Order, Unused: Order, $($shape: Order),*);
        echoes!(changed, Added: Order, $($shape: $shape),*);
    };
}

shapes! {
    AddedOptional { sku: String, quantity: i32, note: Option<String>, coupon: Option<String> }
    AddedRequired { sku: String, quantity: i32, note: Option<String>, currency: String }
    RemovedOptional { sku: String, quantity: i32 }
    RemovedRequired { sku: String, note: Option<String> }
    Renamed { sku: String, amount: i32, note: Option<String> }
    Retyped { sku: i32, quantity: i32, note: Option<String> }
    Widened { sku: String, quantity: f64, note: Option<String> }
    Narrowed { sku: String, quantity: u8, note: Option<String> }
    Enumerated { sku: Product, quantity: i32, note: Option<String> }
    Listed { sku: Vec<String>, quantity: i32, note: Option<String> }
}
