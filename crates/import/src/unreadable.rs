//! The reasons why an export is refused. Each text follows the path of the export.

use lockstep_parse::encodings::Undecodable;
use zip::result::ZipError;

/// Why an archive cannot be imported.
#[derive(Debug, thiserror::Error)]
pub enum Unreadable {
    #[error("cannot be read: {0}")]
    File(std::io::Error),
    #[error("is not a complete zip file. If it is one, the download was cut short: download it again")]
    Zip,
    #[error("is {0}, which this command cannot read: unpack it, and import the folder")]
    Packed(&'static str),
    #[error("is a single JSON file, not an archive: import the folder that has channels.json, or its zip")]
    Json,
    #[error("{0}. Save it as UTF-8")]
    Encoding(Undecodable),
    #[error(
        "has a {0} that is empty, cut short or not a JSON list. Nothing was written: repair the file, or download the \
         export again"
    )]
    List(&'static str),
    #[error("has only day files that are damaged or not JSON lists. Nothing was written: download the export again")]
    Days,
    #[error("has no channels.json, but holds a zip: unpack it, and import that zip or its folder")]
    InnerZip,
    #[error("is encrypted: unpack it with its password, and import the folder")]
    Encrypted,
    #[error("would unpack to {0} MB, which no export does")]
    Bomb(u64),
    #[error("has no channels.json, so it is not a Slack export. {0}")]
    Other(&'static str),
    #[error(
        "is the export of an organisation. Ask Slack for the export of one workspace, or import a folder below teams/"
    )]
    Organisation,
    #[error("has more than one channels.json, in {0} and in {1}: import one of these folders")]
    Several(String, String),
    #[error("is an export of Mattermost: run `lockstep import mattermost`")]
    OfMattermost,
    #[error("is an export of Slack: run `lockstep import slack`")]
    OfSlack,
    #[error("has no import.jsonl. If it holds another archive, unpack that. `mmctl export create` makes an export")]
    NoLines,
    #[error("holds several exports, such as {0} and {1}: unpack it, and import one of these files")]
    SeveralLines(String, String),
    #[error(
        "has no user, channel or post{0}. An export of Mattermost has one JSON object on each line: make one with \
         `mmctl export create`"
    )]
    NoRecords(String),
    #[error(
        "has a {0}, which may list people or channels. Nothing was written: repair the line. If it is not one \
         JSON object, download the export again"
    )]
    Line(String),
    #[error("has a format other than version 1, the only one that this release reads: upgrade Lockstep")]
    Version,
    #[error("is damaged or cut short after line {0}: {1}. Nothing was written: download it again")]
    Cut(u64, std::io::Error),
    #[error("cannot be sorted in a temporary file: {0}. Set TMPDIR to a folder with free space for import.jsonl")]
    Spool(std::io::Error),
}

impl From<ZipError> for Unreadable {
    fn from(error: ZipError) -> Self {
        match error {
            ZipError::UnsupportedArchive(reason) if reason == ZipError::PASSWORD_REQUIRED => Self::Encrypted,
            _ => Self::Zip,
        }
    }
}
