//! Finds the deleted objects that a bucket keeps as versions. The library lacks the request `ListObjectVersions`.

use super::refusal::{Refusal, element};
use super::{Bucket, LISTING_BYTES_MAX, SIGNATURE_LIFE};
use crate::error::OutgoingError;
use crate::http::Method;
use http::StatusCode;
use rusty_s3::S3Action;
use std::collections::BTreeSet;
use url::Url;

const VERB: &str = "list the versions of";

impl Bucket {
    /// The names with this beginning that have an earlier version, but no current one.
    pub async fn deleted_but_kept(&self, beginning: &str) -> Result<BTreeSet<String>, OutgoingError> {
        let mut action = self.bucket.get_object(Some(&self.credentials), "");
        action.query_mut().insert("versions", "");
        action.query_mut().insert("prefix", self.key(beginning));

        let mut earlier = BTreeSet::<String>::new();
        let mut current = BTreeSet::<String>::new();
        let mut markers = BTreeSet::new();
        while let Some(xml) = self.read_versions(&action.sign(SIGNATURE_LIFE)).await? {
            for rest in xml.split("<Version>").skip(1) {
                let names = if self.required(rest, "IsLatest")? == "true" { &mut current } else { &mut earlier };
                names.insert(self.name(self.required(rest, "Key")?)?.to_owned());
            }
            if self.required(&xml, "IsTruncated")? == "false" {
                break;
            }

            let key = self.required(&xml, "NextKeyMarker")?.to_owned();
            let version = self.required(&xml, "NextVersionIdMarker")?.to_owned();
            if !markers.insert((key.clone(), version.clone())) {
                return Err(self.unexpected());
            }
            action.query_mut().insert("key-marker", key);
            action.query_mut().insert("version-id-marker", version);
        }

        Ok(earlier.difference(&current).cloned().collect())
    }

    /// `None` from a server without versions, such as Garage.
    async fn read_versions(&self, url: &Url) -> Result<Option<String>, OutgoingError> {
        let answer = self.final_answer(VERB, Method::GET, url, None, LISTING_BYTES_MAX).await?;
        if answer.status() == StatusCode::NOT_IMPLEMENTED {
            return Ok(None);
        }
        if !answer.status().is_success() {
            return Err(Refusal::of(&answer).explain(self.host(), VERB));
        }

        let xml = String::from_utf8_lossy(answer.body()).into_owned();
        if xml.contains("</ListVersionsResult>") { Ok(Some(xml)) } else { Err(self.unexpected()) }
    }

    fn required<'x>(&self, xml: &'x str, name: &str) -> Result<&'x str, OutgoingError> {
        element(xml, name).ok_or_else(|| self.unexpected())
    }
}
