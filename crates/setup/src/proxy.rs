//! The flags that name a proxy for outgoing requests.
//!
//! A service has other variables than the shell that installs it. So `environment` stores their present values.

use crate::SetupError;
use crate::flags::given;
use clap::builder::TypedValueParser;
use clap::error::ErrorKind;
use clap::{Arg, Args, Command};
use lockstep_settings::{Changes, Proxy, ProxySettings, Settings};
use std::ffi::OsStr;

// A doc comment would become the command's help.
#[derive(Debug, Args)]
pub struct ProxyFlags {
    /// Send outgoing HTTP and HTTPS through this proxy. `environment` uses HTTPS_PROXY and NO_PROXY, and `none` turns
    /// the proxy off
    ///
    /// The flag replaces all proxy settings of this machine, but the password file is kept if the URL is unchanged.
    /// `environment` stores the current values of the variables. Without this flag, `lockstep restore` uses the proxy
    /// from the settings in the backup.
    #[arg(long, value_name = "URL", value_parser = ChoiceParser)]
    outgoing_proxy: Option<Choice>,
    /// Connect to these domains and networks directly, without --outgoing-proxy
    #[arg(long, value_name = "HOST", value_delimiter = ',', value_parser = exception, requires = "outgoing_proxy")]
    no_proxy_for: Vec<String>,
    /// Let --outgoing-proxy resolve the host names that users supply. The proxy must then refuse private addresses
    /// itself
    #[arg(long, requires = "outgoing_proxy")]
    proxy_resolves: bool,
}

#[derive(Clone, Debug)]
struct Choice(Option<ProxySettings>);

/// With a plain function as the parser, clap would repeat a wrong URL and its password.
#[derive(Clone)]
struct ChoiceParser;

impl TypedValueParser for ChoiceParser {
    type Value = Choice;

    fn parse_ref(&self, command: &Command, _: Option<&Arg>, typed: &OsStr) -> Result<Choice, clap::Error> {
        typed.to_str().ok_or_else(|| "write it in UTF-8".to_owned()).and_then(choice).map_err(|reason| {
            let message = format!("invalid value for '--outgoing-proxy': {reason}\n");
            clap::Error::raw(ErrorKind::ValueValidation, message).with_cmd(command)
        })
    }
}

fn choice(typed: &str) -> Result<Choice, String> {
    if ProxySettings::means_none(typed) {
        return Ok(Choice(None));
    }

    let settings = ProxySettings::read(typed)?;
    Proxy::new(&settings)?;
    Ok(Choice(Some(settings)))
}

fn exception(typed: &str) -> Result<String, String> {
    Proxy::check_exceptions(typed).map(|()| typed.trim().to_owned())
}

impl ProxyFlags {
    fn settings(&self) -> Option<ProxySettings> {
        let mut settings = self.outgoing_proxy.clone()?.0?;
        settings.exceptions.extend(self.no_proxy_for.iter().filter(|entry| !entry.is_empty()).cloned());
        settings.resolves = self.proxy_resolves;
        Some(settings)
    }

    pub(crate) fn keys(&self) -> Vec<&'static str> {
        given(&[
            (self.outgoing_proxy.is_some(), &["outgoing.proxy"]),
            (!self.no_proxy_for.is_empty(), &["outgoing.proxy_exceptions"]),
            (self.proxy_resolves, &["outgoing.proxy_resolves"]),
        ])
    }

    /// For a command that runs without a settings file.
    pub fn proxy(&self) -> Result<Option<Proxy>, SetupError> {
        self.settings().as_ref().map(Proxy::new).transpose().map_err(SetupError)
    }

    /// The password file has no flag. It stays with its proxy, and must reach no other one.
    pub(crate) fn store(&self, changes: &mut Changes, old: &Settings) {
        if self.outgoing_proxy.is_none() {
            return;
        }

        let (url, exceptions) = self.settings().map(|proxy| (proxy.url.0, proxy.exceptions)).unwrap_or_default();
        if url != old.outgoing.proxy.0 {
            changes.set("outgoing.proxy_password_file", "");
        }
        changes.set("outgoing.proxy", url);
        changes.set("outgoing.proxy_exceptions", exceptions);
        changes.set("outgoing.proxy_resolves", self.proxy_resolves);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::Parser;

    #[derive(Parser)]
    struct Line {
        #[command(flatten)]
        flags: ProxyFlags,
    }

    fn apply(changes: &mut Changes, line: &str) -> Settings {
        let old = changes.preview(None).expect("settings");
        Line::try_parse_from(line.split(' ')).expect("flags").flags.store(changes, &old);
        changes.preview(None).expect("settings")
    }

    #[test]
    fn the_password_file_stays_only_with_its_proxy() {
        let mut changes = Changes::default();
        changes.set("outgoing.proxy", "a@p.test");
        changes.set("outgoing.proxy_password_file", "/srv/password");

        for (url, stays) in [("a@p.test", true), ("a@q.test", false)] {
            let settings = apply(&mut changes, &format!("serve --outgoing-proxy {url}"));
            assert_eq!(settings.outgoing.proxy_password_file.ends_with("password"), stays, "{url}");
        }
    }

    #[test]
    fn the_flags_become_settings_that_stay_until_they_are_replaced() {
        let mut changes = Changes::default();
        changes.set("outgoing.proxy", "None");
        let mut after = |line: &str| apply(&mut changes, line);
        assert!(!after("serve").has_outgoing_proxy());

        let settings = after("serve --outgoing-proxy a:sesame@p.test:3128 --no-proxy-for a.test,10.0.0.0/8");
        let proxy = settings.outgoing_policy().expect("a policy").proxy().expect("a proxy");
        assert_eq!(proxy.to_string(), "the proxy p.test:3128");
        assert_eq!(settings.outgoing.proxy_exceptions, ["a.test", "10.0.0.0/8"]);
        assert!(!format!("{settings:?}").contains("sesame"));

        assert!(after("serve").has_outgoing_proxy());
        assert!(!after("serve --outgoing-proxy none").has_outgoing_proxy());
    }

    #[test]
    fn the_error_for_a_wrong_url_lacks_its_password() {
        let parsed = Line::try_parse_from(["serve", "--outgoing-proxy", "socks5://a:sesame@p.test"]);
        let error = parsed.map(drop).expect_err("a refusal").to_string();
        assert!(error.contains("--outgoing-proxy") && error.contains("SOCKS") && !error.contains("sesame"), "{error}");
    }
}
