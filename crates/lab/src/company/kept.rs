//! The data of a company as it was created. Each run gets a copy, so no run inherits messages or probations.

use super::Plan;
use crate::local::layout::Layout;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// After a day, the cluster would delete the idempotency keys of the creation while it is measured.
const AGE_MAX: Duration = Duration::from_secs(23 * 3_600);
/// This file comes last, so it marks whole data.
const SECRET: &str = "secret";

pub struct Kept(PathBuf);

impl Kept {
    /// The program's version decides the cluster version and the format of the index. The view holds the ports.
    pub fn of(plan: &Plan, version: &str, layout: &Layout) -> Self {
        let Plan { people, conversations, gateways, dir, .. } = plan;
        let version = version.replace(|c: char| !c.is_ascii_alphanumeric() && c != '.', "-");
        let (_, port) = layout.members[0].ports()[0];
        Self(dir.join(format!("kept/{version}-{people}x{conversations}-gateways-{gateways}-port-{port}")))
    }

    pub fn is_usable(&self) -> bool {
        let created = self.0.join(SECRET).metadata().and_then(|file| file.modified());
        created.is_ok_and(|at| at.elapsed().is_ok_and(|age| age < AGE_MAX))
    }

    /// Moves the data of a stopped cluster here.
    pub fn take_from(&self, layout: &Layout) -> io::Result<()> {
        if self.0.exists() {
            fs::remove_dir_all(&self.0)?;
        }
        fs::create_dir_all(&self.0)?;

        for member in &layout.members {
            fs::rename(layout.data_dir(&member.name), self.0.join(&member.name))?;
        }
        fs::rename(layout.secret(), self.0.join(SECRET))
    }

    pub fn copy_to(&self, layout: &Layout) -> io::Result<()> {
        for member in &layout.members {
            copy(&self.0.join(&member.name), &layout.data_dir(&member.name))?;
        }
        copy(&self.0.join(SECRET), &layout.secret())
    }
}

/// Flushes each file. Otherwise the first flushes of the servers would wait for it.
fn copy(from: &Path, to: &Path) -> io::Result<()> {
    if !from.is_dir() {
        fs::copy(from, to)?;
        return File::open(to)?.sync_data();
    }

    fs::create_dir_all(to)?;
    fs::set_permissions(to, from.metadata()?.permissions())?;
    for entry in from.read_dir()? {
        let name = entry?.file_name();
        copy(&from.join(&name), &to.join(&name))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::SystemTime;

    #[test]
    fn a_run_changes_only_its_copy_and_old_data_is_not_used() -> io::Result<()> {
        let dir = tempfile::tempdir()?;
        let layout = Layout::new(dir.path(), 1, 0, 0);
        let kept = Kept(dir.path().join("kept"));
        let table = layout.data_dir("node-1").join("table");
        fs::create_dir_all(layout.data_dir("node-1"))?;
        fs::write(&table, "created")?;
        fs::write(layout.secret(), "")?;
        assert!(!kept.is_usable());

        kept.take_from(&layout)?;
        for _ in 0..2 {
            layout.clear()?;
            assert!(kept.is_usable());
            kept.copy_to(&layout)?;
            assert_eq!(fs::read_to_string(&table)?, "created");
            fs::write(&table, "used")?;
        }

        File::open(kept.0.join(SECRET))?.set_modified(SystemTime::now() - 2 * AGE_MAX)?;
        assert!(!kept.is_usable());
        Ok(())
    }
}
