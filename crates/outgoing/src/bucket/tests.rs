//! Tests of the client against a mock on loopback.

use super::*;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};

/// `answer` gets the head of each request, and returns all that the server sends.
async fn mock(answer: fn(&str) -> String) -> Bucket {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let host = listener.local_addr().expect("an address");
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(serve(stream, answer));
        }
    });

    let address = BucketAddress::parse(&format!("http://{host}/team/chat")).expect("an address");
    let settings = BucketSettings { address, region: "a".into(), key_id: "b".into(), secret: Secret("c".into()) };
    Bucket::new(&settings, &Policy::default()).expect("a bucket")
}

async fn serve(stream: TcpStream, answer: fn(&str) -> String) -> std::io::Result<usize> {
    let mut stream = BufReader::new(stream);
    let mut head = String::new();
    while stream.read_line(&mut head).await? > "\r\n".len() {}

    stream.write_all(answer(&head).as_bytes()).await?;
    stream.shutdown().await?;
    stream.read_to_end(&mut Vec::new()).await
}

fn reply(status: u16, body: &str) -> String {
    format!("HTTP/1.1 {status} Status\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

#[actix_rt::test]
async fn a_closed_connection_is_told_in_plain_words() {
    let plain = mock(|_| String::new()).await.get("a", 1).await.expect_err("a fault");
    assert!(plain.cause.starts_with("the server closed the connection"), "{plain}");

    let without_close_notify = std::io::Error::from(std::io::ErrorKind::UnexpectedEof);
    assert_eq!(OutgoingError::of_connection(&plain.host, Step::Connection, "it broke", &without_close_notify), plain);
}

#[actix_rt::test]
async fn an_upload_has_the_signed_checksum_that_object_lock_demands() {
    fn answer(head: &str) -> String {
        if head.contains("content-md5: kAFQmDzST7DWlj99KOF/cg==") && head.contains("SignedHeaders=content-md5") {
            return reply(200, "");
        }
        reply(400, "<Error><Code>InvalidRequest</Code><Message>Content-MD5 is required</Message></Error>")
    }

    assert_eq!(mock(answer).await.put("a", Bytes::from("abc")).await, Ok(()));
}

#[actix_rt::test]
async fn a_listing_fails_if_its_tokens_form_a_circle() {
    fn answer(head: &str) -> String {
        let next = if head.contains("continuation-token=one") { "two" } else { "one" };
        let rest = format!("<IsTruncated>true</IsTruncated><NextContinuationToken>{next}</NextContinuationToken>");
        let space = "http://s3.amazonaws.com/doc/2006-03-01/";
        reply(200, &format!(r#"<ListBucketResult xmlns="{space}">{rest}</ListBucketResult>"#))
    }

    let bucket = mock(answer).await;
    let first = bucket.page("a", None).await.expect("a page");
    let second = bucket.page("a", first.next).await.expect("a page");

    assert!(bucket.page("a", second.next).await.is_err());
    assert!(bucket.list("a").await.is_err());
    assert!(bucket.folders("a").await.is_err());
}

const FIRST_VERSIONS: &str = "<ListVersionsResult><IsTruncated>true</IsTruncated>
    <NextKeyMarker>chat/replaced</NextKeyMarker><NextVersionIdMarker>7</NextVersionIdMarker>
    <DeleteMarker><Key>chat/expired</Key><IsLatest>true</IsLatest></DeleteMarker>
    <Version><Key>chat/replaced</Key><IsLatest>true</IsLatest></Version></ListVersionsResult>";
const LAST_VERSIONS: &str = "<ListVersionsResult><IsTruncated>false</IsTruncated>
    <Version><Key>chat/replaced</Key><IsLatest>false</IsLatest></Version>
    <DeleteMarker><Key>chat/swept</Key><IsLatest>true</IsLatest></DeleteMarker>
    <Version><Key>chat/swept</Key><IsLatest>false</IsLatest></Version></ListVersionsResult>";

#[actix_rt::test]
async fn only_the_versions_of_deleted_objects_are_found_on_any_page() {
    fn answer(head: &str) -> String {
        reply(200, if head.contains("version-id-marker=7") { LAST_VERSIONS } else { FIRST_VERSIONS })
    }

    assert_eq!(mock(answer).await.deleted_but_kept("").await, Ok(BTreeSet::from(["swept".to_owned()])));
    assert_eq!(mock(|_| reply(501, "")).await.deleted_but_kept("").await, Ok(BTreeSet::new()));
}

#[actix_rt::test]
async fn a_refused_or_partial_list_of_versions_is_no_empty_one() {
    let refused = mock(|_| reply(403, "<Error><Code>AccessDenied</Code></Error>")).await;
    let cut = mock(|_| reply(200, "<ListVersionsResult><IsTruncated>false</IsTruncated>")).await;
    let endless = mock(|_| reply(200, FIRST_VERSIONS)).await;

    for bucket in [refused, cut, endless] {
        assert!(bucket.deleted_but_kept("").await.is_err());
    }
}
