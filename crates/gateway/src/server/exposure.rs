//! Applies the rule of `service/exposure.rs` to an HTTP request.

use crate::endpoint::Route;
use crate::error::ApiError;
use crate::state::ClientApi;
use actix_web::HttpRequest;
use std::time::Duration;

/// The files of the web app show nothing of the team, and must also load while there is no primary.
const FILE_TIMEOUT: Duration = Duration::from_secs(1);

pub(super) async fn check(api: &ClientApi, request: &HttpRequest, route: Option<&Route>) -> Result<(), ApiError> {
    if api.service.has_accounts() || route.is_some_and(|route| route.spec.is_probe) {
        return Ok(());
    }

    let admitted = api.exposure.admit(&api.service, api.proxies.client(request));
    if route.is_some() {
        return admitted.await;
    }
    match Box::pin(tokio::time::timeout(FILE_TIMEOUT, admitted)).await {
        Ok(Err(ApiError::AccountsNeeded)) => Err(ApiError::AccountsNeeded),
        Ok(_) | Err(_) => Ok(()),
    }
}
