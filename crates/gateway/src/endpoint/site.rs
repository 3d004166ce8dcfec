//! All that a client port serves: the routes with their state, and a web page.

use super::Route;
use super::metrics::EndpointMetrics;
use super::path::Variables;
use crate::state::ClientApi;
use actix_web::http::Method;
use actix_web::{HttpRequest, HttpResponse, web};
use futures_util::future::LocalBoxFuture;
use std::sync::Arc;

pub struct Site {
    pub api: web::Data<ClientApi>,
    pub routes: Routes,
    pub endpoints: Arc<EndpointMetrics>,
    pub page: Page,
    /// Answers `/metrics`. Without it, the path is unknown.
    pub metrics: Option<MetricsPage>,
}

/// The web page. It gets the requests that have no route.
#[derive(Clone, Copy)]
pub struct Page {
    pub version: &'static str,
    /// Also gets the team's URL, if the machines have names below it.
    pub answer: fn(&HttpRequest, Option<&str>) -> Option<HttpResponse>,
}

pub type MetricsPage = Box<dyn Fn() -> LocalBoxFuture<'static, HttpResponse> + Send + Sync>;

impl Site {
    pub fn new(api: ClientApi, routes: Vec<Route>, page: Page) -> Self {
        let endpoints = Arc::new(EndpointMetrics::new(routes.iter().map(|route| route.spec.label)));
        Self { api: web::Data::new(api), routes: Routes(routes), endpoints, page, metrics: None }
    }
}

/// The table is searched from the top.
pub struct Routes(pub Vec<Route>);

/// The route of a request.
#[derive(Clone, Copy)]
pub struct Match<'a> {
    /// The index in the table.
    pub index: usize,
    pub route: &'a Route,
    pub variables: Variables<'a>,
}

impl Routes {
    pub fn find<'a>(&'a self, method: &Method, path: &'a str) -> Option<Match<'a>> {
        let method = if *method == Method::HEAD { &Method::GET } else { method };
        let mut all = self.0.iter().enumerate().filter(|(_, route)| route.spec.method == *method);
        all.find_map(|(index, route)| Some(Match { index, route, variables: Variables::of(route.spec.path, path)? }))
    }

    /// The methods that a path allows, as the header `Allow` lists them. None when no route has this path.
    pub fn allowed(&self, path: &str) -> Option<String> {
        let here = self.0.iter().map(|route| &route.spec).filter(|spec| Variables::of(spec.path, path).is_some());
        let methods: Vec<_> =
            here.map(|spec| if spec.is_read() { "GET, HEAD" } else { spec.method.as_str() }).collect();
        (!methods.is_empty()).then(|| methods.join(", "))
    }
}
