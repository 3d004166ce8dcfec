//! Parses the head of an HTTP/1.1 response, and chunked bodies. The bytes may arrive in pieces.
//!
//! Gateways send `Content-Length`. A proxy may use chunks instead. A response with neither is refused.

const HEAD_BYTES_MAX: usize = 16 << 10;
/// Larger than a page of 1,000 of the longest messages, fully escaped.
const BODY_BYTES_MAX: usize = 512 << 20;
/// The most header fields.
const FIELDS_MAX: usize = 64;

/// The status line and the headers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Head {
    /// The status code.
    pub status: u16,
    /// How many bytes come before the body.
    pub head_bytes: usize,
    /// How many bytes the body has, unless it comes in chunks.
    pub body_bytes: Option<usize>,
    /// The header `Retry-After`.
    pub retry_after_s: Option<u64>,
    /// Whether the connection ends with this answer.
    pub closes: bool,
    /// The headers `Lockstep-View` and `Lockstep-Index`.
    pub receipt: (Option<u64>, Option<u64>),
}

/// The reason why a response is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct Malformed(pub &'static str);

/// Returns `None` while the head is incomplete.
pub fn parse(bytes: &[u8]) -> Result<Option<Head>, Malformed> {
    let mut fields = [httparse::EMPTY_HEADER; FIELDS_MAX];
    let mut response = httparse::Response::new(&mut fields);
    let parsed = response.parse(bytes).map_err(|_| Malformed("no HTTP response"))?;
    let httparse::Status::Complete(head_bytes) = parsed else {
        let is_too_long = bytes.len() > HEAD_BYTES_MAX;
        return if is_too_long { Err(Malformed("its head does not end")) } else { Ok(None) };
    };
    if response.version != Some(1) {
        return Err(Malformed("not HTTP/1.1"));
    }
    let status = response.code.filter(|code| (200..600).contains(code)).ok_or(Malformed("no final status"))?;
    let head = Head { status, head_bytes, body_bytes: None, retry_after_s: None, closes: false, receipt: (None, None) };
    with_fields(head, response.headers).map(Some)
}

fn with_fields(mut head: Head, fields: &[httparse::Header<'_>]) -> Result<Head, Malformed> {
    let mut length = None;
    let mut is_chunked = false;
    for field in fields {
        let named = |name: &str| field.name.eq_ignore_ascii_case(name);
        if named("content-length") {
            let bytes = number(field.value).filter(|bytes| *bytes <= BODY_BYTES_MAX as u64);
            let bytes = bytes.ok_or(Malformed("a Content-Length that is none"))?;
            if length.replace(bytes).is_some() {
                return Err(Malformed("Content-Length twice"));
            }
        } else if named("transfer-encoding") {
            is_chunked = field.value.eq_ignore_ascii_case(b"chunked");
            if !is_chunked {
                return Err(Malformed("an unknown Transfer-Encoding"));
            }
        } else if named("connection") {
            head.closes |= field.value.eq_ignore_ascii_case(b"close");
        } else if named("retry-after") {
            head.retry_after_s = number(field.value);
        } else if named("lockstep-view") {
            head.receipt.0 = number(field.value);
        } else if named("lockstep-index") {
            head.receipt.1 = number(field.value);
        }
    }
    // The bytes after the last chunk are not read, so the connection cannot be reused.
    head.closes |= is_chunked;
    head.body_bytes = match (length, is_chunked) {
        (Some(bytes), false) => Some(usize::try_from(bytes).map_err(|_| Malformed("a Content-Length that is none"))?),
        (None, true) => None,
        (Some(_), true) => return Err(Malformed("a Content-Length and chunks")),
        (None, false) => return Err(Malformed("no Content-Length")),
    };
    Ok(head)
}

/// Decodes a chunked body in place, and returns its length. Returns `None` until the last chunk has arrived.
pub fn join_chunks(body: &mut [u8]) -> Result<Option<usize>, Malformed> {
    let mut from = 0;
    let mut chunks = Vec::new();
    loop {
        let parsed = httparse::parse_chunk_size(&body[from..]).map_err(|_| Malformed("a chunk without a size"))?;
        let httparse::Status::Complete((skipped, size)) = parsed else { return Ok(None) };
        let size =
            usize::try_from(size).ok().filter(|size| *size <= BODY_BYTES_MAX).ok_or(Malformed("a huge chunk"))?;
        let begin = from + skipped;
        from = begin + size + b"\r\n".len();
        if size == 0 {
            break;
        }
        if body.len() < from {
            return Ok(None);
        }
        chunks.push(begin..begin + size);
    }
    let mut length = 0;
    for chunk in chunks {
        let size = chunk.len();
        body.copy_within(chunk, length);
        length += size;
    }
    Ok(Some(length))
}

/// Digits and nothing else.
fn number(text: &[u8]) -> Option<u64> {
    if text.is_empty() || !text.iter().all(u8::is_ascii_digit) {
        return None;
    }
    std::str::from_utf8(text).ok()?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_head_in_pieces_is_the_same_head() {
        let text = b"HTTP/1.1 503 Service Unavailable\r\ncontent-length: 12\r\nRetry-After: 1\r\nConnection: Close\r\nLockstep-View: 3\r\nLockstep-Index: 12\r\n\r\nhello";
        let whole = Head {
            status: 503,
            head_bytes: 91 + 38,
            body_bytes: Some(12),
            retry_after_s: Some(1),
            closes: true,
            receipt: (Some(3), Some(12)),
        };
        assert_eq!(text.len(), whole.head_bytes + 5);
        for end in 0..whole.head_bytes {
            assert_eq!(parse(&text[..end]), Ok(None), "after {end} bytes");
        }
        for end in whole.head_bytes..=text.len() {
            assert_eq!(parse(&text[..end]), Ok(Some(whole)), "after {end} bytes");
        }
    }

    #[test]
    fn chunks_become_one_body() {
        let sent = b"5\r\nhello\r\nA;x=y\r\n, everyone\r\n0\r\n\r\n";
        for end in 0..sent.len() - 4 {
            assert_eq!(join_chunks(&mut sent[..end].to_vec()), Ok(None), "after {end} bytes");
        }
        let mut body = sent.to_vec();
        let length = join_chunks(&mut body).expect("chunks").expect("all of them");
        assert_eq!(&body[..length], b"hello, everyone");
        assert!(join_chunks(&mut b"xyz\r\n".to_vec()).is_err());
    }

    #[test]
    fn a_malformed_head_is_refused() {
        let long = format!("HTTP/1.1 200 OK\r\nx: {}", "y".repeat(HEAD_BYTES_MAX));
        let many = format!("HTTP/1.1 200 OK\r\n{}\r\n", "x: y\r\n".repeat(FIELDS_MAX + 1));
        let cases = [
            "hello",
            "HTTP/1.0 200 OK\r\nContent-Length: 0\r\n\r\n",
            "HTTP/2.0 200 OK\r\nContent-Length: 0\r\n\r\n",
            "HTTP/1.1 2x0 OK\r\nContent-Length: 0\r\n\r\n",
            "HTTP/1.1 100 Continue\r\nContent-Length: 0\r\n\r\n",
            "HTTP/1.1 999 What\r\nContent-Length: 0\r\n\r\n",
            "HTTP/1.1 200 OK\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: -1\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: +1\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: 1x\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length:\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: 99999999999999999999\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: 999999999999\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nContent-Length: 1\r\n\r\n",
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: gzip\r\n\r\n",
            "HTTP/1.1 200 OK\r\nContent-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n",
            "HTTP/1.1 200 OK\r\nno colon\r\n\r\n",
            &long,
            &many,
        ];
        for case in cases {
            assert!(parse(case.as_bytes()).is_err(), "{case:?} was taken for a head");
        }
    }
}
