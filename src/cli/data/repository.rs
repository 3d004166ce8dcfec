//! The flags that name a repository of backups, and the reading of one backup from it.

use super::backup::{Put, manifests_in, read_shown};
use crate::backup::Summary;
use crate::cli::common::{CommandError, block_on, input, secret};
use clap::Args;
use futures_util::{StreamExt, stream};
use lockstep_chat::restoring::AccessRecord;
use lockstep_chat::{FILE_CHUNK_BYTES, FileChunk, Manifest, Packed};
use lockstep_console::output::complain;
use lockstep_console::typed_path;
use lockstep_gateway::maintenance::backups::seconds;
use lockstep_outgoing::Secret;
use lockstep_outgoing::bucket::{Bucket, BucketAddress, BucketSettings};
use lockstep_outgoing::http::Policy;
use lockstep_protocol::backup::Record;
use lockstep_protocol::ids::Timestamp;
use lockstep_protocol::version::NEWEST;
use lockstep_repository::{BackupLocation, BackupName, Error, Made, PART_BYTES_MAX, Reader, RecoveryKey, Repository};
use lockstep_setup::portable::Portable;
use lockstep_setup::proxy::ProxyFlags;
use std::fs::File;
use std::io::{Seek, Write};
use std::path::{Path, PathBuf};

const CHUNKS_PER_PART: usize = PART_BYTES_MAX / FILE_CHUNK_BYTES as usize;
const PARTS_AT_ONCE: usize = 4;

/// A file lies in a repository in parts of several chunks. Returns the name and the chunks of each.
pub fn parts_of(manifest: &Manifest) -> Vec<(String, Vec<FileChunk>)> {
    let name = manifest.name().at(0);
    let chunks = Vec::from_iter(manifest.chunks());
    chunks
        .chunks(CHUNKS_PER_PART)
        .enumerate()
        .map(|(number, part)| (format!("{name} {number}"), part.to_vec()))
        .collect()
}

/// Whether an argument names a repository, and not a file.
pub fn is_address(typed: &Path) -> bool {
    is_url(typed) || typed.is_dir()
}

fn is_url(typed: &Path) -> bool {
    typed.to_string_lossy().contains("://")
}

// The flags for a bucket. A doc comment would become the command's help.
#[derive(Debug, Args)]
pub struct Access {
    /// For a bucket: the id of the access key [default: AWS_ACCESS_KEY_ID]
    #[arg(long, value_name = "ID")]
    access_key: Option<String>,
    /// For a bucket: a file with the secret access key [default: AWS_SECRET_ACCESS_KEY, else prompt for it]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    secret_file: Option<PathBuf>,
    /// For a bucket: its region [default: taken from the URL, or from the server]
    #[arg(long)]
    region: Option<String>,
}

impl Access {
    pub async fn place(&self, typed: &Path, policy: &Policy) -> Result<BackupLocation, CommandError> {
        if !is_url(typed) {
            let path = std::path::absolute(typed).ok().filter(|path| path.to_str().is_some());
            let path = path.ok_or_else(|| CommandError::usage("choose a folder whose path is UTF-8"))?;
            return Ok(BackupLocation::Folder(path.components().collect()));
        }
        self.bucket(&typed.to_string_lossy(), policy).await.map(BackupLocation::Bucket)
    }

    pub async fn bucket(&self, typed: &str, policy: &Policy) -> Result<BucketSettings, CommandError> {
        let address = BucketAddress::parse(typed).map_err(CommandError::usage)?;
        let key_id = self.access_key.clone().or_else(|| input::variable("AWS_ACCESS_KEY_ID"));
        let key_id = key_id.ok_or_else(|| CommandError::usage("a bucket needs credentials. Add --access-key ID"))?;
        let secret = if self.secret_file.is_none()
            && let Some(secret) = input::variable("AWS_SECRET_ACCESS_KEY")
        {
            secret
        } else {
            secret::read(self.secret_file.as_deref(), "the secret of the access key", "--secret-file")?.0
        };
        let region = self.region.clone().unwrap_or_else(|| address.likely_region());
        let mut settings =
            BucketSettings { address, region, key_id: key_id.trim().into(), secret: Secret(secret.trim().into()) };
        if self.region.is_none()
            && let Some(wanted) = Bucket::new(&settings, policy).map_err(CommandError::usage)?.wanted_region().await
        {
            settings.region = wanted;
        }
        Ok(settings)
    }
}

// The flags that open a backup in a repository.
#[derive(Debug, Args)]
pub struct Opening {
    /// For nightly backups: a file with the recovery key [default: prompt for it]
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    key_file: Option<PathBuf>,
    /// For nightly backups: use the last backup of this day or minute in UTC, such as 2030-01-02 or 2030-01-02T03:00,
    /// or the one with this name [default: the newest one]
    #[arg(long, value_name = "TIME")]
    at: Option<String>,
    /// For nightly backups: skip the files whose parts are missing or damaged
    #[arg(long)]
    skip_damaged_files: bool,
    #[command(flatten)]
    access: Access,
    /// For a bucket: also trust the certificate authorities in this PEM file
    #[arg(long, value_name = "FILE", value_parser = typed_path())]
    trust: Option<PathBuf>,
}

/// One backup of a repository.
pub struct Opened {
    reader: Reader,
    name: BackupName,
    /// The last backups of the other histories at its address.
    rivals: Vec<BackupName>,
    /// For errors.
    title: PathBuf,
    skips_damage: bool,
}

impl Opening {
    /// Refuses to choose between rival histories. The newest backup may be that of a trial restore.
    pub async fn open_for_restore(&self, address: &Path, outgoing: &ProxyFlags) -> Result<Opened, CommandError> {
        let (opened, all) = self.open(address, outgoing).await?;
        let is_only_match = all.iter().all(|other| other.series == opened.name.series || !self.matches(other));
        if opened.rivals.is_empty() || is_only_match {
            opened.inspect().await?;
            return Ok(opened);
        }

        let line = |name: &BackupName| format!("\n  --at {name}    the history whose last backup is of {}", name.time);
        let choices = String::from_iter(opened.rivals.iter().chain([&opened.name]).map(line));
        Err(CommandError::usage(format!(
            "this address has the backups of several histories, such as those before and after a restore or a recovery. \
             Each may have writes or removals that the others lack. Nothing was changed. Choose one:{choices}"
        )))
    }

    /// Also returns all backups at the address.
    async fn open(&self, address: &Path, outgoing: &ProxyFlags) -> Result<(Opened, Vec<BackupName>), CommandError> {
        let authorities =
            self.trust.as_deref().map(lockstep_net::tls::certificates).transpose().map_err(CommandError::new)?;
        let policy = Policy::new(Vec::new(), authorities.unwrap_or_default()).through(outgoing.proxy()?);
        let place = self.access.place(address, &policy).await?;
        let repository = Repository::new(&place, &policy)?;
        let all = repository.backups().await?;
        let name = self.choose(&all, &place)?;
        let key = recovery_key(self.key_file.as_deref())?;
        let reader = match Reader::open(repository, &name, key.clone()).await {
            Err(error @ Error::WrongKey(_)) => {
                let hint = key_hint(&place, &policy, &all, &key).await?;
                return Err(CommandError::new(format!("{error}{hint}")));
            }
            opened => opened.map_err(with_damage_hint)?,
        };
        let rivals = reader.other_histories(&all).await?.into_iter().cloned().collect();
        Ok((Opened { skips_damage: self.skip_damaged_files, rivals, ..Opened::new(reader, &name, &place) }, all))
    }

    /// Without `--at`, every backup matches.
    fn matches(&self, name: &BackupName) -> bool {
        let wanted = self.at.as_deref().unwrap_or_default().trim().replace(':', "-").replace(' ', "T");
        format!("{name}.age").starts_with(&wanted)
    }

    fn choose(&self, all: &[BackupName], place: &BackupLocation) -> Result<BackupName, CommandError> {
        let times = Vec::from_iter(all.iter().map(|name| name.time.as_str())).join(", ");
        all.iter().rfind(|name| self.matches(name)).cloned().ok_or_else(|| {
            CommandError::new(match times.as_str() {
                "" => format!("{place} has no backup. Name the address that `lockstep set backups` was given"),
                _ => format!("{place} has no backup of that day or time. It has {times}"),
            })
        })
    }
}

/// Reads the recovery key from `file`, or else prompts for it.
pub fn recovery_key(file: Option<&Path>) -> Result<RecoveryKey, CommandError> {
    let text = secret::read(file, "the recovery key", "--key-file")?;
    RecoveryKey::find_in(&text.0).ok_or_else(|| {
        CommandError::usage("that is not a recovery key. A key begins with AGE-SECRET-KEY-1; check for typing errors")
    })
}

/// An address may have the backups of two teams, or of two keys. To take an older one unasked could lose messages.
async fn key_hint(
    place: &BackupLocation,
    policy: &Policy,
    all: &[BackupName],
    key: &RecoveryKey,
) -> Result<String, Error> {
    for name in all.iter().rev() {
        if Reader::open(Repository::new(place, policy)?, name, key.clone()).await.is_ok() {
            return Ok(format!(
                ". The last backup that this key opens is of {}. To take it, use --at {name}",
                name.time
            ));
        }
    }
    Ok(String::new())
}

fn with_damage_hint(error: Error) -> CommandError {
    let next = if error.is_damage() {
        ". Try --skip-damaged-files, or an earlier backup with --at TIME. If the cluster still runs, `lockstep \
         backup --now --check-all` makes an intact one"
    } else {
        ""
    };
    CommandError::new(format!("{}{next}", CommandError::from(error)))
}

impl Opened {
    pub fn new(reader: Reader, name: &BackupName, place: &BackupLocation) -> Self {
        let title = format!("the backup of {} in {place}", name.time).into();
        Self { reader, name: name.clone(), rivals: Vec::new(), title, skips_damage: false }
    }

    /// Finds missing objects before the long download, and warns of rival histories.
    async fn inspect(&self) -> Result<(), CommandError> {
        if !self.skips_damage {
            self.reader.require_all().await.map_err(with_damage_hint)?;
        }

        for other in &self.rivals {
            complain(format_args!(
                "lockstep: WARNING: the backup of {} may have writes that the chosen one, of {}, lacks. It ends \
                 another history, such as the one before a restore or a recovery. To take it, use --at {other}",
                other.time, self.name.time
            ));
        }
        Ok(())
    }

    /// The readable access records of this backup's history, the oldest first.
    pub async fn access_records(&self) -> Result<Vec<AccessRecord>, CommandError> {
        let mut records = Vec::new();
        for name in self.reader.access_names().await? {
            match self.reader.access_record::<AccessRecord>(&name).await {
                Ok(record) if record.version <= NEWEST => records.push(record),
                Ok(_) => return Err(Error::Later(format!("the access record of {}", name.time)).into()),
                Err(error @ (Error::WrongKey(_) | Error::Damaged(_) | Error::Missing(_))) => {
                    complain(format_args!("lockstep: the access record of {} is unreadable: {error}", name.time));
                }
                Err(error) => return Err(error.into()),
            }
        }
        Ok(records)
    }

    /// Decrypts the store and all files. Also returns how many files are left out.
    pub async fn check(&self) -> Result<(Summary, u64), CommandError> {
        let (summary, manifests) = self.check_store(&self.fetch_store(&std::env::temp_dir()).await?)?;
        self.read_files(&manifests, async |_| Ok(())).await.map(|left_out| (summary, left_out))
    }

    /// The settings in the file of the machine that made the backup.
    pub fn settings(&self) -> Result<Portable, CommandError> {
        let unknown = |_| CommandError::new(format!("{} has settings of a later release", self.title.display()));
        serde_json::from_value(self.reader.settings().clone()).map_err(unknown)
    }

    pub fn made(&self, at: Timestamp) -> Made {
        self.reader.made(seconds(at))
    }

    /// Decrypts the store into a file without a name, on the disk of `folder`.
    pub async fn fetch_store(&self, folder: &Path) -> Result<File, CommandError> {
        let failed = |error| {
            CommandError::new(format!("{}: {error}. The backup's database needs disk space there", folder.display()))
        };
        let mut file = tempfile::tempfile_in(folder).map_err(failed)?;
        let mut number = 0;
        while let Some(part) = self.reader.store_part(number).await.map_err(with_damage_hint)? {
            file.write_all(&part).map_err(failed)?;
            number += 1;
        }
        Ok(file)
    }

    pub fn read_store(
        &self,
        mut file: &File,
        visit: impl FnMut(Record) -> Result<(), CommandError>,
    ) -> Result<Summary, CommandError> {
        file.rewind().map_err(|error| CommandError::new(format!("{}: {error}", self.title.display())))?;
        read_shown(file, &self.title, visit)
    }

    /// Checks the store, and lists its files.
    pub fn check_store(&self, file: &File) -> Result<(Summary, Vec<Manifest>), CommandError> {
        let mut manifests = Vec::new();
        let summary = self.read_store(file, |record| manifests_in(&record).map(|found| manifests.extend(found)))?;
        Ok((summary, manifests))
    }

    /// Compares each chunk with its hash. A file that was lost before the backup only causes a warning.
    /// Returns how many files are left out.
    pub async fn read_files(&self, manifests: &[Manifest], mut put: impl Put) -> Result<u64, CommandError> {
        let parts =
            manifests.iter().flat_map(|manifest| parts_of(manifest).into_iter().map(move |part| (manifest, part)));
        let fetch =
            async |(manifest, (name, chunks)): (_, (String, _))| (manifest, chunks, self.reader.part(&name).await);
        let mut fetched = stream::iter(parts).map(fetch).buffered(PARTS_AT_ONCE);
        let mut skipped = None;
        let mut left_out = 0;
        while let Some((Manifest { id, hashes, .. }, chunks, part)) = fetched.next().await {
            let (part, cause) = match part {
                Err(error) if error.is_damage() && self.skips_damage => (None, error.to_string()),
                part => (part.map_err(with_damage_hint)?, "it was unreadable when the backup was made".to_owned()),
            };
            if skipped == Some(id) {
                continue;
            }
            let Some(part) = part else {
                skipped = Some(id);
                left_out += 1;
                complain(format_args!("lockstep: WARNING: file {id} is left out: {cause}"));
                continue;
            };
            let mut contents = part.chunks(FILE_CHUNK_BYTES as usize);
            for chunk in chunks {
                let damaged = || CommandError::new(format!("{} has wrong bytes for file {id}", self.title.display()));
                let bytes = contents.next().filter(|bytes| chunk.matches(bytes)).ok_or_else(damaged)?;
                put(Record::Piece(chunk, Packed(bytes.to_vec()), chunk.number as usize + 1 == hashes.len())).await?;
            }
        }
        Ok(left_out)
    }
}

/// Decrypts all of one backup.
pub fn check(address: &Path, opening: &Opening, outgoing: &ProxyFlags) -> Result<(Summary, u64), CommandError> {
    block_on(async {
        let (opened, _) = opening.open(address, outgoing).await?;
        opened.inspect().await?;
        opened.access_records().await?;
        opened.check().await
    })
}
