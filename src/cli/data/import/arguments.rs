//! The flags of an import.

use crate::cli::common::confirmation::Confirmation;
use crate::cli::common::settings_file::SettingsFile;
use clap::Args;
use lockstep_console::typed_path;
use lockstep_import::mattermost::SERVER_BYTES_MAX;
use lockstep_import::slack::remote::FILE_HOST;
use std::path::PathBuf;

#[derive(Debug, Args)]
pub struct Common {
    /// The archive
    #[arg(value_parser = typed_path())]
    pub archive: PathBuf,
    #[command(flatten)]
    pub config: SettingsFile,
    /// Show a preview, and write nothing. The archive is compared with the cluster, or with an empty one if no settings
    /// are found
    #[arg(long)]
    pub dry_run: bool,
    /// Map a person, named by their username or id in the archive, to this new or existing account. May be repeated
    #[arg(long, value_name = "THEIRS=HANDLE", value_parser = pair)]
    pub user: Vec<(String, String)>,
    /// Confirm that existing accounts belong to the people with the same email addresses or usernames in the archive.
    /// Admins must be mapped with --user
    #[arg(long)]
    pub match_handles: bool,
    /// Import a public channel into this new or existing public channel. May be repeated
    #[arg(long, value_name = "THEIRS=CHANNEL", value_parser = pair)]
    pub channel: Vec<(String, String)>,
    /// Apply the memberships and privacy settings of this archive, even if an earlier import has later messages
    #[arg(long)]
    pub newest: bool,
    /// Print the report as JSON, with up to 1,000 examples for each kind of loss
    #[arg(long)]
    pub json: bool,
    #[command(flatten)]
    pub confirmation: Confirmation,
}

#[derive(Debug, Args)]
pub struct Slack {
    #[command(flatten)]
    pub common: Common,
    /// Download the files from Slack, with the tokens in the export. They need disk space beside the archive
    ///
    /// The command contacts only `https://files.slack.com`, and follows no redirects. With --dry-run, it prints the
    /// number and size of the files.
    #[arg(long)]
    pub fetch_files: bool,
    /// For tests: the server that stands in for Slack's file host
    #[arg(long, hide = true, default_value = FILE_HOST)]
    pub file_host: String,
    /// The user who made the export, and who gets its stars
    #[arg(long, value_name = "HANDLE")]
    pub stars_of: Option<String>,
}

#[derive(Debug, Args)]
pub struct Mattermost {
    #[command(flatten)]
    pub common: Common,
    /// Make the open channels of this team public for everybody here. Name it in each import. May be repeated
    #[arg(long, value_name = "TEAM")]
    pub open_team: Vec<String>,
    /// Make the open channels of this team private, after an earlier import has made them public. May be repeated
    #[arg(long, value_name = "TEAM")]
    pub close_team: Vec<String>,
    /// A name for a second Mattermost server, to keep its people and channels apart. Use it in each import of that server
    #[arg(long, value_name = "NAME", value_parser = server)]
    pub server: Option<String>,
}

fn server(text: &str) -> Result<String, String> {
    let is_plain = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.'));
    if !is_plain || !(1..=SERVER_BYTES_MAX).contains(&text.len()) {
        return Err(format!("write 1 to {SERVER_BYTES_MAX} characters of a-z, 0-9, . and -"));
    }
    Ok(text.to_ascii_lowercase())
}

fn pair(text: &str) -> Result<(String, String), &'static str> {
    let (theirs, ours) = text.rsplit_once('=').ok_or("write the name in the archive, `=` and the name here")?;
    let bare = |name: &str| name.trim().trim_start_matches(['@', '#']).to_owned();
    Ok((bare(theirs), bare(ours)))
}
