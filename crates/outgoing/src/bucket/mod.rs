//! Stores objects in a bucket of any server that speaks S3. An object is small enough for one request.

mod address;
mod refusal;
#[cfg(test)]
mod tests;
mod versions;

pub use address::BucketAddress;

use crate::error::{Next, OutgoingError, Step};
use crate::http::{Client, Method, Policy};
use crate::secret::Secret;
use bytes::Bytes;
use data_encoding::BASE64;
use http::Response;
use md5::{Digest, Md5};
use refusal::{Refusal, is_server_fault};
use rusty_s3::actions::{ListObjectsV2, ListObjectsV2Response};
use rusty_s3::{Credentials, S3Action};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;
use url::Url;

/// A longer life would hide a wrong clock only in one direction.
const SIGNATURE_LIFE: Duration = Duration::from_secs(900);
/// A page of 1,000 names needs less.
const LISTING_BYTES_MAX: usize = 4 << 20;
/// The pauses before the second and the third try. S3 expects clients to retry after an internal error.
const PAUSES: [Duration; 2] = [Duration::from_millis(200), Duration::from_secs(2)];
const CONTENT_MD5: &str = "content-md5";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct BucketSettings {
    pub address: BucketAddress,
    pub region: String,
    pub key_id: String,
    pub secret: Secret,
}

pub struct Page {
    pub sizes: BTreeMap<String, u64>,
    pub next: Option<Cursor>,
}

/// The cursor at which a listing continues.
pub struct Cursor {
    token: String,
    seen: BTreeSet<String>,
}

struct Body {
    bytes: Bytes,
    /// Object Lock demands one. It is MD5, because some servers refuse the newer headers `x-amz-checksum-*`.
    checksum: String,
}

impl Body {
    fn new(bytes: Bytes) -> Self {
        Self { checksum: BASE64.encode(&Md5::digest(&bytes)), bytes }
    }
}

/// For use on one thread. Names are relative to the prefix of the address.
pub struct Bucket {
    client: Client,
    bucket: rusty_s3::Bucket,
    credentials: Credentials,
    prefix: String,
}

impl Bucket {
    /// Makes no connection.
    pub fn new(
        BucketSettings { address, region, key_id, secret }: &BucketSettings,
        policy: &Policy,
    ) -> Result<Self, String> {
        let (bucket, prefix) = address.open(region)?;
        let client = Client::new(policy.trusting(bucket.base_url().as_str()).into());
        Ok(Self { client, bucket, credentials: Credentials::new(key_id, &secret.0), prefix })
    }

    /// The region that the server names when it refuses the present one.
    pub async fn wanted_region(&self) -> Option<String> {
        let listing = self.listing(Some(&self.credentials), "", None);
        let answer = self.client.transfer(Method::GET, &listing, &[], Bytes::new(), LISTING_BYTES_MAX).await;
        Refusal::of(&answer.ok()?).region().filter(|region| region != self.bucket.region())
    }

    /// "read" or "list", if the server allows that without a key. The test writes one object into `folder`, and deletes it.
    pub async fn public_right(&self, folder: &str) -> Result<Option<&'static str>, OutgoingError> {
        const CONTENT: &str = "lockstep-test-of-privacy";
        let name = format!("{folder}/{CONTENT}");
        self.put(&name, Bytes::from(CONTENT)).await?;

        let object = self.bucket.get_object(None, &self.key(&name)).sign(SIGNATURE_LIFE);
        let listing = self.listing(None, &format!("{folder}/"), None);
        let is_read = self.shows(&object, CONTENT).await;
        let is_listed = self.shows(&listing, CONTENT).await;
        self.delete(&name).await?;

        if is_read? {
            return Ok(Some("read"));
        }
        Ok(is_listed?.then_some("list"))
    }

    async fn shows(&self, url: &Url, text: &str) -> Result<bool, OutgoingError> {
        let answer = self.final_answer("read", Method::GET, url, None, LISTING_BYTES_MAX).await?;
        Ok(answer.status().is_success() && String::from_utf8_lossy(answer.body()).contains(text))
    }

    pub async fn put(&self, name: &str, bytes: Bytes) -> Result<(), OutgoingError> {
        // This thread may also serve clients.
        let body = tokio::task::spawn_blocking(move || Body::new(bytes)).await;
        let body = body.map_err(|_| OutgoingError::new(self.host(), Step::Connection, "the upload was interrupted"))?;

        let key = self.key(name);
        let mut action = self.bucket.put_object(Some(&self.credentials), &key);
        action.headers_mut().insert(CONTENT_MD5, body.checksum.clone());
        let url = action.sign(SIGNATURE_LIFE);

        let stored = self.send("write", Method::PUT, &url, Some(&body), LISTING_BYTES_MAX).await?;
        stored.map(drop).ok_or_else(|| self.unexpected())
    }

    /// `None` if the object is missing.
    pub async fn get(&self, name: &str, bytes_max: usize) -> Result<Option<Vec<u8>>, OutgoingError> {
        let url = self.bucket.get_object(Some(&self.credentials), &self.key(name)).sign(SIGNATURE_LIFE);
        self.send("read", Method::GET, &url, None, bytes_max).await
    }

    /// A missing object is no fault.
    pub async fn delete(&self, name: &str) -> Result<(), OutgoingError> {
        let url = self.bucket.delete_object(Some(&self.credentials), &self.key(name)).sign(SIGNATURE_LIFE);
        self.send("delete", Method::DELETE, &url, None, LISTING_BYTES_MAX).await.map(drop)
    }

    /// The sizes of the objects in a folder, by the rest of their names.
    pub async fn list(&self, folder: &str) -> Result<BTreeMap<String, u64>, OutgoingError> {
        let mut all = self.page(folder, None).await?;
        while let Some(next) = all.next {
            let page = self.page(folder, Some(next)).await?;
            all.sizes.extend(page.sizes);
            all.next = page.next;
        }
        Ok(all.sizes)
    }

    /// A part of `list`. `cursor` is the `next` of the previous part.
    pub async fn page(&self, folder: &str, cursor: Option<Cursor>) -> Result<Page, OutgoingError> {
        let prefix = format!("{folder}/");
        let whole_prefix = self.key(&prefix);
        let token = cursor.as_ref().map(|cursor| cursor.token.as_str());
        let listing = self.listing(Some(&self.credentials), &prefix, token);
        let page = self.read_listing(&listing).await?;

        let mut sizes = BTreeMap::new();
        for object in page.contents {
            let name = object.key.strip_prefix(&whole_prefix).ok_or_else(|| self.unexpected())?;
            sizes.insert(name.to_owned(), object.size.unwrap_or_default());
        }
        Ok(Page { sizes, next: self.advance(cursor, page.next_continuation_token)? })
    }

    /// A token that comes again would make the listing endless.
    fn advance(&self, cursor: Option<Cursor>, token: Option<String>) -> Result<Option<Cursor>, OutgoingError> {
        let Some(token) = token else { return Ok(None) };
        let mut seen = cursor.map(|cursor| cursor.seen).unwrap_or_default();
        if seen.insert(token.clone()) { Ok(Some(Cursor { token, seen })) } else { Err(self.unexpected()) }
    }

    /// The folders that have objects, and whose names have this beginning.
    pub async fn folders(&self, beginning: &str) -> Result<Vec<String>, OutgoingError> {
        let mut action = self.bucket.list_objects_v2(Some(&self.credentials));
        action.with_prefix(self.key(beginning));
        action.with_delimiter("/");

        let mut folders = Vec::new();
        let mut cursor = None;
        loop {
            let listing = self.read_listing(&action.sign(SIGNATURE_LIFE)).await?;
            for common in &listing.common_prefixes {
                let folder = self.name(&common.prefix)?.trim_end_matches('/');
                // SeaweedFS also lists empty folders.
                let first = self.page(folder, None).await?;
                if !first.sizes.is_empty() || first.next.is_some() {
                    folders.push(folder.to_owned());
                }
            }

            cursor = self.advance(cursor, listing.next_continuation_token)?;
            let Some(next) = &cursor else { return Ok(folders) };
            action.with_continuation_token(next.token.clone());
        }
    }

    async fn read_listing(&self, url: &Url) -> Result<ListObjectsV2Response, OutgoingError> {
        let xml = self.send("list", Method::GET, url, None, LISTING_BYTES_MAX).await?.unwrap_or_default();
        ListObjectsV2::parse_response(&String::from_utf8_lossy(&xml)).map_err(|_| self.unexpected())
    }

    fn name<'k>(&self, key: &'k str) -> Result<&'k str, OutgoingError> {
        key.strip_prefix(&self.prefix).ok_or_else(|| self.unexpected())
    }

    fn key(&self, name: &str) -> String {
        format!("{}{name}", self.prefix)
    }

    fn host(&self) -> &str {
        self.bucket.base_url().host_str().unwrap_or_default()
    }

    fn listing(&self, credentials: Option<&Credentials>, prefix: &str, token: Option<&str>) -> Url {
        let mut action = self.bucket.list_objects_v2(credentials);
        action.with_prefix(self.key(prefix));
        if let Some(token) = token {
            action.with_continuation_token(token.to_owned());
        }
        action.sign(SIGNATURE_LIFE)
    }

    fn unexpected(&self) -> OutgoingError {
        let cause =
            "its response is not that of an S3 server; check the port, and write the URL as https://HOST/BUCKET";
        OutgoingError::new(self.host(), Step::Answer, cause)
    }

    /// `None` for a missing object. `verb` names the right that the request needs.
    async fn send(
        &self,
        verb: &str,
        method: Method,
        url: &Url,
        body: Option<&Body>,
        bytes_max: usize,
    ) -> Result<Option<Vec<u8>>, OutgoingError> {
        let answer = self.final_answer(verb, method, url, body, bytes_max).await?;
        if answer.status().is_success() {
            return Ok(Some(answer.into_body()));
        }

        let refusal = Refusal::of(&answer);
        if refusal.is_missing_object() { Ok(None) } else { Err(refusal.explain(self.host(), verb)) }
    }

    /// A success or a refusal. A fault of the server is neither, and is retried if it may pass.
    async fn final_answer(
        &self,
        verb: &str,
        method: Method,
        url: &Url,
        body: Option<&Body>,
        bytes_max: usize,
    ) -> Result<Response<Vec<u8>>, OutgoingError> {
        let header = body.map(|body| (CONTENT_MD5, body.checksum.as_str()));
        let bytes = body.map(|body| body.bytes.clone()).unwrap_or_default();

        let mut pauses = PAUSES.into_iter();
        loop {
            let fault =
                match self.client.transfer(method.clone(), url, header.as_slice(), bytes.clone(), bytes_max).await {
                    Ok(answer) if is_server_fault(answer.status().as_u16()) => {
                        Refusal::of(&answer).explain(self.host(), verb)
                    }
                    Ok(answer) => return Ok(answer),
                    Err(fault) => fault,
                };
            match pauses.next() {
                Some(pause) if fault.next != Next::GiveUp => tokio::time::sleep(pause).await,
                _ => return Err(fault),
            }
        }
    }
}
