//! A slow download keeps its connection open.

use actix_web::test::{TestRequest, call_service, init_service, read_body};
use actix_web::{App, web};
use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use lockstep::gateway::site;
use lockstep::settings::{Role, Settings};
use lockstep_actors::gateway::{ClientRequest, ClusterReport, GatewayHandle};
use lockstep_chat::{ChunkLocation, File, FileInfo, FileName, Found, MimeType, Query, ReadFile};
use lockstep_gateway::server::dispatch::configure;
use lockstep_net::acceptor::count_activity;
use lockstep_protocol::change::Change;
use lockstep_protocol::feed::{Consumer, Feed, Position};
use lockstep_protocol::ids::{Index, ViewNumber};
use lockstep_protocol::operation::{Answer, Receipt};
use lockstep_protocol::packed::Packed;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

/// A cluster without accounts with a file of three parts.
struct OneFile;

impl GatewayHandle for OneFile {
    fn call(&self, call: ClientRequest) -> BoxFuture<'static, Answer> {
        let (name, kind) = (FileName::new("a").expect("a name"), MimeType::new("text/plain").expect("a type"));
        let info = FileInfo { name, kind, bytes: 3, pixels: None };
        let found = match call {
            ClientRequest::Read(Query::File(ReadFile { id })) => Found::File { file: File { id, info }, received: 3 },
            ClientRequest::Read(Query::FilePart(_)) => Found::FilePart(Packed(b"x".to_vec())),
            ClientRequest::Read(Query::Piece(_)) => Found::Piece(ChunkLocation::Store),
            _ => Found::Access { has_accounts: false, account: None },
        };
        async { Answer::Read(found, Receipt { view: ViewNumber(1), index: Index(1), copies: 0 }) }.boxed()
    }

    fn cluster(&self) -> BoxFuture<'static, ClusterReport> {
        pending().boxed()
    }

    fn view_changes(&self, _: usize) -> BoxFuture<'static, Option<Vec<Change>>> {
        pending().boxed()
    }

    fn feed(&self, _: Consumer, _: Option<Position>, _: Duration) -> BoxFuture<'static, Option<Feed>> {
        pending().boxed()
    }

    fn ready(&self) -> BoxFuture<'static, bool> {
        async { true }.boxed()
    }
}

#[actix_rt::test]
async fn each_part_of_a_download_counts_as_activity() {
    let variables = [("GATEWAY__NAME", "test"), ("CLUSTER__SEEDS", "127.0.0.1:1"), ("CLUSTER__SECRET_FILE", "none")];
    let variables = variables.map(|(name, value)| (format!("LOCKSTEP__{name}"), value.to_owned()));
    let settings = Settings::from_layers(None, Role::Gateway, variables).expect("settings");
    let api = web::Data::new(site(Arc::new(OneFile), &settings));
    let app = init_service(App::new().app_data(api).configure(configure)).await;
    let response = call_service(&app, TestRequest::with_uri("/v1/files/1700000000.000123").to_request()).await;
    let (body, activity) = count_activity(read_body(response)).await;
    assert_eq!(body, "xxx");
    assert!(activity >= 3);
}
