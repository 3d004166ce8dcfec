//! The work of an operator: installation, diagnosis and backups.

mod backups;
mod certificates;
mod diagnosis;
mod installed;
mod recipes;
pub mod site;
