//! Gateways behind a TLS proxy.

use super::{lockstep, said};
use rcgen::{BasicConstraints, CertificateParams, IsCa, KeyPair};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use tempfile::NamedTempFile;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::rustls::ServerConfig;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;

/// Starts a gateway without channels. Returns its address, its certificate and a count of connections.
#[allow(deprecated, reason = "the provider that the client has, too")]
fn serve(is_ca: IsCa) -> (SocketAddr, NamedTempFile, Arc<AtomicU32>) {
    let mut parameters = CertificateParams::new(["localhost".to_owned()]).expect("a name");
    parameters.is_ca = is_ca;
    let signing_key = KeyPair::generate().expect("a key");
    let cert = parameters.self_signed(&signing_key).expect("a certificate");
    let file = NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), cert.pem()).expect("written");
    let key = PrivateKeyDer::try_from(signing_key.serialize_der()).expect("a key");
    let config = ServerConfig::builder().with_no_client_auth().with_single_cert(vec![cert.der().clone()], key);
    let acceptor = TlsAcceptor::from(Arc::new(config.expect("they belong together")));
    let listener = std::net::TcpListener::bind("127.0.0.1:0").expect("a port");
    let (address, connections) = (listener.local_addr().expect("its address"), Arc::new(AtomicU32::new(0)));
    let count = connections.clone();
    std::thread::spawn(move || actix_rt::System::new().block_on(answer(listener, acceptor, count)));
    (address, file, connections)
}

async fn answer(listener: std::net::TcpListener, acceptor: TlsAcceptor, count: Arc<AtomicU32>) {
    listener.set_nonblocking(true).expect("for tokio");
    let listener = TcpListener::from_std(listener).expect("a port");
    while let Ok((stream, _)) = listener.accept().await {
        count.fetch_add(1, Ordering::Relaxed);
        let Ok(mut stream) = acceptor.accept(stream).await else { continue };
        let _ = stream.read(&mut [0; 4_096]).await;
        // In chunks, as some proxies send it.
        let body = "19\r\n{\"channels\":[],\"next\":nul\r\n13\r\nl,\"has_more\":false}\r\n0\r\n\r\n";
        let head = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
        let _ = stream.write_all(format!("{head}{body}").as_bytes()).await;
        let _ = stream.shutdown().await;
    }
}

#[test]
fn https_works_with_a_trusted_certificate_and_fails_at_once_with_any_other() {
    let (address, certificate, connections) = serve(IsCa::NoCa);
    let url = format!("https://localhost:{}", address.port());
    let mut command = lockstep(&["channels", "--json", "--gateway", &url]);
    let trusted = command.env("SSL_CERT_FILE", certificate.path()).output().expect("it ends");
    assert!(trusted.status.success(), "{}", said(&trusted));
    let (_, another, _) = serve(IsCa::NoCa);
    let before = connections.load(Ordering::Relaxed);
    let refused = command.env("SSL_CERT_FILE", another.path()).output().expect("it ends");
    assert!(!refused.status.success() && said(&refused).contains("certificate"), "{}", said(&refused));
    assert_eq!(connections.load(Ordering::Relaxed), before + 1, "it was not tried again");
}

/// `openssl req -x509` makes such a certificate by default.
#[test]
fn a_gateway_that_shows_the_certificate_of_an_authority_is_explained() {
    let (address, certificate, _) = serve(IsCa::Ca(BasicConstraints::Unconstrained));
    let mut command = lockstep(&["channels", "--gateway", &format!("https://localhost:{}", address.port())]);
    let error = said(&command.env("SSL_CERT_FILE", certificate.path()).output().expect("it ends"));
    assert!(error.contains("that of a certificate authority") && error.contains("CA:FALSE"), "{error}");
}
