//! The table of all routes of a gateway.

use actix_web::http::Method;
use lockstep_gateway::endpoint::site::Routes;
use std::collections::BTreeSet;

fn routes() -> Routes {
    Routes(lockstep::gateway::routes())
}

fn label(method: &Method, path: &str) -> Option<&'static str> {
    routes().find(method, path).map(|found| found.route.spec.label)
}

#[test]
fn every_route_is_found_by_its_own_path() {
    for route in routes().0 {
        let path = route.spec.path.replace("{topics}", &"0".repeat(32)).replace(['{', '}'], "");
        for path in [path.clone(), format!("/{path}"), format!("{path}/"), path.replacen("/v1/", "/v1//", 1)] {
            assert_eq!(label(&route.spec.method, &path), Some(route.spec.label), "{path}");
        }
    }
}

#[test]
fn every_variable_of_a_path_is_a_required_parameter() {
    for route in routes().0 {
        let Some(call) = route.endpoint() else { continue };
        for name in route.spec.path.split('/').filter_map(|part| part.strip_prefix('{')?.strip_suffix('}')) {
            let is_field = call.parameters.iter().any(|field| field.name == name && field.is_required);
            assert!(is_field, "{} needs the field {name}", route.spec.label);
        }
    }
}

#[test]
fn a_path_that_lacks_its_channel_or_id_is_no_other_path() {
    for path in ["/v1/channels//messages", "/v1/channels///stars", "/v1/messages//star", "/v1/messages", "/", ""] {
        assert_eq!(label(&Method::GET, path), None, "{path}");
        assert_eq!(routes().allowed(path), None, "{path}");
    }
}

#[test]
fn the_routes_of_on_call_leave_the_page_its_paths() {
    for path in ["/c/auth", "/c/json", "/c/ws", "/alerts", "/alerts/teams", "/alerts/teams/ops", "/ring"] {
        assert_eq!(label(&Method::GET, path), None, "{path}");
    }
}

#[test]
fn a_path_names_the_methods_that_it_allows() {
    assert_eq!(routes().allowed("/v1/channels/general").as_deref(), Some("PUT, DELETE, GET, HEAD, PATCH"));
    assert_eq!(routes().allowed("/v1/messages/1.2/star/").as_deref(), Some("PUT, DELETE"));
    assert_eq!([label(&Method::HEAD, "/healthz"), label(&Method::POST, "/healthz")], [Some("healthz"), None]);
}

#[test]
fn only_calls_with_bytes_a_stream_or_cookies_need_http() {
    let needing = routes().0.into_iter().filter(|route| route.endpoint().is_some_and(|call| call.needs_http));
    let labels: Vec<_> = needing.map(|route| route.spec.label).collect();
    assert_eq!(
        labels,
        [
            "upload",
            "file",
            "thumbnail",
            "set_thumbnail",
            "events",
            "socket",
            "sign_in",
            "sign_out",
            "create_session_tickets",
            "use_session_ticket",
            "set_password",
            "picture",
            "set_picture",
            "metrics",
            "begin_sso",
            "finish_sso",
            "passkey_sign_in",
            "preview_picture",
            "copy_file",
            "pdf",
            "emoji_picture",
            "add_emoji",
            "offer_unsubscribe",
            "join_team"
        ]
    );
}

/// Dashboards and alerts of users rely on these names.
#[test]
fn each_call_keeps_its_own_label() {
    const RELEASED: &str = "history stars post star unstar message replies edit_message delete_message react unreact \
        create_channel mark_read remove_channel channel channels upload file own_stars search \
        events socket session sign_in sign_out set_password users add_user link_user disable_user \
        change_user change_me tokens create_token revoke_token audit me open_conversation members \
        add_member remove_member change_channel cluster cluster_changes healthz readyz metrics \
        slack slack_get slack_socket webhook webhook_by_secret";
    let labels: BTreeSet<_> = routes().0.iter().map(|route| route.spec.label).collect();
    assert_eq!(labels.len(), routes().0.len(), "two routes have one label");
    let gone: Vec<_> = RELEASED.split(' ').filter(|label| !labels.contains(label)).collect();
    assert_eq!(gone, [""; 0]);
}

#[test]
fn only_health_checks_and_metrics_have_no_limits() {
    let free = routes().0.into_iter().filter(|route| !route.spec.has_limits).map(|route| route.spec.label);
    assert_eq!(BTreeSet::from_iter(free), BTreeSet::from(["healthz", "metrics", "readyz"]));
}
