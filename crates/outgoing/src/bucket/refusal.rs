//! Says why an S3 server has refused a request: a wrong key, region, clock or right, or a full bucket.
//!
//! Servers use different codes for one cause, so the rules also read the server's own sentence.

use crate::error::{Next, OutgoingError, Step};
use http::header::DATE;
use std::time::SystemTime;

/// Servers tolerate 15 minutes. A smaller difference explains no refusal.
const CLOCK_ERROR_S_MAX: u64 = 840;

/// The text of the first element with this name.
pub(super) fn element<'x>(xml: &'x str, name: &str) -> Option<&'x str> {
    Some(xml.split_once(&format!("<{name}>"))?.1.split_once("</")?.0)
}

/// 501 is a refusal, because the server lacks that request for good.
pub(super) fn is_server_fault(status: u16) -> bool {
    (status >= 500 && status != 501) || status == 429
}

pub(super) struct Refusal {
    status: u16,
    body: String,
    region: Option<String>,
    /// Between this machine and the server.
    clock_error_s: u64,
}

impl Refusal {
    pub fn of(answer: &http::Response<Vec<u8>>) -> Self {
        let header = |name: &str| answer.headers().get(name).and_then(|value| value.to_str().ok());
        let date = header(DATE.as_str()).and_then(|date| httpdate::parse_http_date(date).ok());
        let apart = |date| SystemTime::now().duration_since(date).unwrap_or_else(|ahead| ahead.duration());
        let is_refused = !answer.status().is_success();
        Self {
            status: answer.status().as_u16(),
            body: if is_refused { String::from_utf8_lossy(answer.body()).into_owned() } else { String::new() },
            region: if is_refused { header("x-amz-bucket-region").map(str::to_owned) } else { None },
            clock_error_s: date.map_or(0, |date| apart(date).as_secs()),
        }
    }

    fn element(&self, name: &str) -> Option<&str> {
        element(&self.body, name)
    }

    pub fn region(&self) -> Option<String> {
        let is_plain = |region: &String| region.bytes().all(|sign| sign.is_ascii_alphanumeric() || sign == b'-');
        self.region.clone().or_else(|| self.element("Region").map(str::to_owned)).filter(is_plain)
    }

    /// A proxy's plain 404 must not look like a lost object.
    pub fn is_missing_object(&self) -> bool {
        self.element("Code") == Some("NoSuchKey")
    }

    pub fn explain(&self, host: &str, verb: &str) -> OutgoingError {
        let code = self.element("Code").unwrap_or_default();
        let said = format!("{} {code} {}", self.status, self.element("Message").unwrap_or_default());
        let says = |words: &[&str]| words.iter().any(|word| said.to_lowercase().contains(word));
        let advice = if self.status < 500 && self.clock_error_s > CLOCK_ERROR_S_MAX {
            format!("this machine's clock differs from the server's by {} minutes; correct it", self.clock_error_s / 60)
        } else if says(&["invalidaccesskeyid", "no such key"]) {
            "the server does not know the access key; check its id".to_owned()
        } else if says(&["signaturedoesnotmatch", "invalid signature"]) {
            "the secret does not belong to the access key; check it".to_owned()
        } else if says(&["region", "scope", "redirect"]) {
            format!("the region is wrong; use {}", self.region().as_deref().unwrap_or("the one of the bucket"))
        } else if code == "NoSuchBucket" {
            "the bucket does not exist; create it, or correct the URL".to_owned()
        } else if self.status == 507
            || says(&["quota", "storagefull", "storage cap", "no space", "no writable volumes"])
        {
            "the bucket is full; raise its quota, or keep fewer backups".to_owned()
        } else if says(&["cap exceeded"]) {
            "the account has reached its cap on downloads or requests; raise it at the provider".to_owned()
        } else if code == "AccessDenied" {
            format!("the access key may not {verb} objects in this bucket; grant it this permission")
        } else if is_server_fault(self.status) {
            return OutgoingError::new(
                host,
                Step::Answer,
                format!("the server has a temporary error ({})", said.trim()),
            );
        } else {
            format!("the server refuses to {verb} objects; check the URL and its port")
        };
        OutgoingError::new(host, Step::Answer, format!("{advice} ({})", said.trim())).then(Next::GiveUp)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_wrong_clock_is_named_whatever_the_server_says() {
        let explained = |ahead_s| {
            let date = httpdate::fmt_http_date(SystemTime::now() + Duration::from_secs(ahead_s));
            let body = b"<Error><Code>AccessDenied</Code><Message>Request has expired</Message></Error>".to_vec();
            let answer = http::Response::builder().status(403).header(DATE, date).body(body).expect("an answer");
            Refusal::of(&answer).explain("a", "read").cause
        };
        assert!(explained(3_630).contains("clock differs from the server's by 60 minutes"));
        assert!(explained(60).contains("may not read"));
    }

    #[test]
    fn a_cap_of_the_account_is_no_missing_right() {
        for (message, advice) in [
            ("Cannot upload files, storage cap exceeded.", "the bucket is full"),
            ("Cannot download file, download bandwidth or transaction (Class B) cap exceeded.", "reached its cap"),
        ] {
            let body = format!("<Error><Code>AccessDenied</Code><Message>{message}</Message></Error>");
            let answer = http::Response::builder().status(403).body(body.into_bytes()).expect("an answer");

            let cause = Refusal::of(&answer).explain("a", "write").cause;
            assert!(cause.contains(advice), "{cause}");
        }
    }
}
