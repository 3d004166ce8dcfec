//! `lockstep set files`: the size limits of files.

use super::Team;
use crate::cli::common::CommandError;
use crate::cli::common::terminal::bytes;
use crate::settings::BOUNDS;
use clap::Args;
use lockstep_console::output::complain;
use lockstep_gateway::maintenance::file_limits::{FileLimits, OwnFileLimits};
use lockstep_gateway::maintenance::settings::{FILES, TeamSettings};

const UNITS: [(&str, i64); 4] = [("KiB", 1 << 10), ("MiB", 1 << 20), ("GiB", 1 << 30), ("TiB", 1 << 40)];

#[derive(Debug, Args)]
#[group(skip)]
pub struct Arguments {
    /// The maximum size of one file, such as 256MiB. A reverse proxy must allow request bodies of this size
    #[arg(long, value_name = "SIZE", value_parser = |typed: &str| size::<u32>("files.max_file_bytes", typed))]
    max_file_bytes: Option<u32>,
    /// The quota for all files together, such as 50GiB. 0 disables uploads
    #[arg(long, value_name = "SIZE", value_parser = |typed: &str| size::<u64>("files.max_bytes", typed))]
    max_bytes: Option<u64>,
    /// Return to the defaults
    #[arg(long, conflicts_with_all = ["max_file_bytes", "max_bytes"])]
    off: bool,
}

/// A size within the bounds of the setting `key`.
fn size<T: TryFrom<i64>>(key: &str, typed: &str) -> Result<T, String> {
    let with_unit = UNITS.iter().find_map(|(unit, factor)| Some((typed.strip_suffix(*unit)?, *factor)));
    let (number, factor) = with_unit.unwrap_or((typed, 1));
    let number = number.trim().parse::<i64>().map_err(|_| "write a whole number of bytes, KiB, MiB, GiB or TiB")?;
    let count = number.saturating_mul(factor);

    match BOUNDS.iter().find(|bound| bound.key == key && !(bound.min..=bound.max).contains(&count)) {
        Some(bound) => Err(format!("choose from {} to {} bytes", bound.min, bound.max)),
        None => T::try_from(count).map_err(|_| "choose a smaller size".to_owned()),
    }
}

pub(super) fn describe(limits: FileLimits) -> String {
    format!("{} each, and {} together", bytes(limits.max_file_bytes.into()), bytes(limits.max_bytes))
}

impl Arguments {
    pub(super) async fn run(self, team: &Team) -> Result<(), CommandError> {
        if !self.off && self.max_bytes.is_none() && self.max_file_bytes.is_none() {
            return Err(CommandError::usage("give --max-file-bytes, --max-bytes or --off"));
        }

        let stored = team.operator.service().read_metadata::<TeamSettings>().await?.files;
        let kept = if self.off { FileLimits::default() } else { stored };
        let limits = OwnFileLimits { max_bytes: self.max_bytes, max_file_bytes: self.max_file_bytes }.over(kept);

        let change = |settings: &mut TeamSettings| {
            settings.files = limits;
            settings.refused_upload = None;
        };
        team.change(FILES, format!("Within seconds, files may have {}", describe(limits)), change).await?;
        if limits.max_bytes < u64::from(limits.max_file_bytes) {
            complain(format_args!(
                "lockstep: warning: uploads stop when all files have {}, which is less than the limit for one file. \
                 To allow more, give a size such as --max-bytes 50GiB",
                bytes(limits.max_bytes)
            ));
        }
        Ok(())
    }
}
