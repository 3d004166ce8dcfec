//! `--fetch-files`: downloads the files of an export into a folder beside it, before the first write.
//!
//! A file gets its name only when it is complete, so a second run fetches only the missing ones. A message that was
//! imported with only a link gets its file in a later run, and keeps the link. Downloads use the outgoing proxy if one
//! is set, and no output contains a token.
//!
//! The report counts the files that Slack refuses, or whose size differs from the export. The command stops if the host
//! is unreachable or the disk is full.

use super::cluster::at_once;
use crate::cli::common::CommandError;
use crate::cli::common::progress::Phase;
use crate::settings::Settings;
use lockstep_import::slack::remote::RemoteFile;
use lockstep_import::slack::walk::Walk;
use lockstep_outgoing::Step;
use lockstep_outgoing::http::{Client, Download};
use std::fs::{self, DirBuilder, File};
use std::io::{self, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::time::Duration;

const AT_ONCE: usize = 4;
const TRIES_MAX: u32 = 4;
/// It doubles with each try.
const PAUSE: Duration = Duration::from_millis(250);

const REFUSED: &str = "file that Slack refuses: it was deleted, or the export's token is revoked; make a new export";
const FAILED: &str = "file whose download failed: run the import again";
const OTHER_SIZE: &str = "file of another size than the export says: it is imported as it came, so check it";
const TOO_LARGE: &str = "file whose download is larger than files.max_file_bytes";

enum Miss {
    Lost(&'static str),
    /// The least pause before the next try.
    Busy(Duration),
    /// No other file would fare better.
    Stop(String),
}

struct Fetcher<'a> {
    client: Client,
    host: &'a str,
    folder: PathBuf,
    bytes_max: u64,
}

fn unwritable(path: &Path, error: &io::Error) -> String {
    format!("{}: {error}. Put the archive into a folder of yours that has room for its files", path.display())
}

impl Fetcher<'_> {
    /// Returns the size.
    async fn save(&self, download: &mut Download, path: &Path) -> Result<u64, Miss> {
        let stop = |error| Miss::Stop(unwritable(path, &error));
        let (mut file, mut bytes) = (File::create(path).map_err(stop)?, 0);
        while let Some(part) = download.next_part().await.map_err(|_| Miss::Busy(Duration::ZERO))? {
            bytes += part.len() as u64;
            if bytes > self.bytes_max {
                return Err(Miss::Lost(TOO_LARGE));
            }
            file.write_all(&part).map_err(stop)?;
        }
        file.sync_data().map(|()| bytes).map_err(stop)
    }

    async fn try_once(&self, file: &RemoteFile, part: &Path, whole: &Path) -> Result<(), Miss> {
        let mut download =
            self.client.download(&format!("{}{}", self.host, file.path)).await.map_err(|fault| match fault.step {
                Step::Answer | Step::SignIn => Miss::Busy(Duration::ZERO),
                Step::Address | Step::Connection | Step::Tls => {
                    Miss::Stop(format!("{fault}. Let this machine reach that host"))
                }
            })?;
        match download.status {
            200 => {}
            408 | 429 | 500.. => return Err(Miss::Busy(download.retry_after)),
            _ => return Err(Miss::Lost(REFUSED)),
        }
        let bytes = self.save(&mut download, part).await?;
        // Without a valid token, Slack may answer with its sign-in page, or with an error in JSON.
        if bytes != file.bytes
            && ["text/html", "application/json"].iter().any(|kind| download.media_type.starts_with(kind))
        {
            return Err(Miss::Lost(REFUSED));
        }
        if bytes < file.bytes && (bytes == 0 || !download.is_framed) {
            return Err(Miss::Busy(Duration::ZERO));
        }
        fs::rename(part, whole).map_err(|error| Miss::Stop(unwritable(whole, &error)))
    }

    /// The inner error is a loss for the report.
    async fn fetch(&self, file: &RemoteFile) -> Result<Result<PathBuf, &'static str>, CommandError> {
        let whole = self.folder.join(&file.id);
        let (part, mut tries) = (whole.with_extension("part"), 0);
        while !whole.is_file()
            && let Err(miss) = self.try_once(file, &part, &whole).await
        {
            let _ = fs::remove_file(&part); // It may not exist.
            tries += 1;
            let pause = match (miss, tries == TRIES_MAX) {
                (Miss::Lost(reason), _) => return Ok(Err(reason)),
                (Miss::Busy(_), true) => return Ok(Err(FAILED)),
                (Miss::Stop(reason), true) => return Err(stopped(&reason)),
                (Miss::Busy(pause), false) => pause,
                (Miss::Stop(_), false) => Duration::ZERO,
            };
            tokio::time::sleep(pause.max(PAUSE * (1 << tries))).await;
        }
        Ok(Ok(whole))
    }
}

fn stopped(reason: &str) -> CommandError {
    CommandError::new(format!(
        "the files cannot be fetched, and nothing was imported: {reason}, and run the command again"
    ))
}

/// The command often runs as root, with an archive in `/tmp`. Another user's folder there could hold links to any file.
fn private_folder(archive: &Path) -> io::Result<PathBuf> {
    let folder = archive.canonicalize()?.with_added_extension("files");
    DirBuilder::new().recursive(true).mode(0o700).create(&folder)?;
    let found = folder.symlink_metadata()?;
    let is_own = found.is_dir() && found.uid() == nix::unistd::geteuid().as_raw();
    if is_own {
        fs::set_permissions(&folder, fs::Permissions::from_mode(0o700)).map(|()| folder)
    } else {
        Err(io::Error::other(format!("{} belongs to another user, or is a link", folder.display())))
    }
}

pub fn preview(walk: &mut Walk) {
    let files = walk.remote_files();
    let mib = files.iter().map(|file| file.bytes).sum::<u64>().div_ceil(1 << 20);
    walk.state.report.notes.push(format!(
        "The import will fetch {} files with {mib} MiB. This preview counts them as links.",
        files.len()
    ));
}

pub async fn all(walk: &mut Walk, archive: &Path, file_host: &str, config: &Path) -> Result<(), CommandError> {
    let files = walk.remote_files();
    if files.is_empty() {
        return Ok(());
    }
    let fetcher = Fetcher {
        client: Client::new(Settings::load_any(config)?.0.outgoing_policy()?.into()),
        host: file_host,
        folder: private_folder(archive).map_err(|error| stopped(&unwritable(archive, &error)))?,
        bytes_max: walk.state.content_bytes_max(),
    };
    let phase = Phase::of("fetching files", files.len());
    let fetched =
        at_once(AT_ONCE, &files, async |file| fetcher.fetch(file).await.inspect(|_| phase.advance(1))).await?;
    for (file, fetched) in files.iter().zip(fetched) {
        match fetched {
            Ok(path) => {
                // The download is whole, and no better copy exists.
                if let Some(bytes) =
                    path.metadata().ok().map(|found| found.len()).filter(|bytes| file.bytes > 0 && *bytes != file.bytes)
                {
                    walk.state
                        .report
                        .lose(OTHER_SIZE, &format!("{}: {bytes} bytes instead of {}", file.place, file.bytes));
                }
                walk.add_download(&file.id, path);
            }
            Err(reason) => walk.state.report.lose(reason, &file.place),
        }
    }
    walk.state
        .report
        .notes
        .push(format!("{} has the fetched files. Delete it with the archive.", fetcher.folder.display()));
    Ok(())
}
