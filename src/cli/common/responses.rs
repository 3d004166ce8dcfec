//! Decodes the responses of a gateway into the types from which it has encoded them, so the compiler notices a renamed
//! field. Commands keep the JSON itself for `--json`, because a newer gateway may send more fields.

use super::CommandError;
use super::terminal::safe;
use lockstep_client::{Call, Client};
use serde::Deserialize;
use serde_json::Value;

pub fn decode<'a, T: Deserialize<'a>>(response: &'a Value) -> Result<T, CommandError> {
    T::deserialize(response).map_err(|error| {
        let cause = safe(&error.to_string());
        CommandError::new(format!(
            "the gateway's response has an unknown form ({cause}). Use the `lockstep` binary of the gateway's release"
        ))
    })
}

/// The number of items on a page, and the cursor of the next page.
pub type Extent = (usize, Option<String>);

/// Follows the cursors of a list until it ends or has `limit` items, and returns all pages as one. A page can be short or
/// empty although more items follow.
///
/// `request` gets the number of missing items and the cursor.
pub async fn pages(
    client: &Client,
    limit: u32,
    request: impl Fn(u32, Option<&str>) -> Call<Value>,
    extent: impl Fn(&Value) -> Result<Extent, CommandError>,
) -> Result<Value, CommandError> {
    let mut joined = Value::Null;
    let mut missing = limit;
    let mut cursor = None::<String>;
    loop {
        let page = client.ask(&request(missing, cursor.as_deref())).await?;
        let (count, next) = extent(&page)?;
        joined = join(joined, page);

        missing = missing.saturating_sub(count.try_into().unwrap_or(u32::MAX));
        cursor = next;
        if cursor.is_none() || missing == 0 {
            return Ok(joined);
        }
    }
}

/// Concatenates the lists of two pages. All other fields are those of the later page.
fn join(mut earlier: Value, mut later: Value) -> Value {
    for (name, field) in later.as_object_mut().into_iter().flatten() {
        if let (Some(Value::Array(all)), Value::Array(more)) = (earlier.get_mut(name), field) {
            all.append(more);
            std::mem::swap(all, more);
        }
    }
    later
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn joined_pages_have_all_items_and_the_last_cursor() {
        let pages = [
            json!({ "items": [1, 2], "next": "a" }),
            json!({ "items": [], "next": "b" }),
            json!({ "items": [3], "next": null }),
        ];
        assert_eq!(pages.into_iter().fold(Value::Null, join), json!({ "items": [1, 2, 3], "next": null }));
    }
}
