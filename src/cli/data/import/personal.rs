//! Writes the things that people have chosen at the source: marks on messages, profiles and emoji.

use super::cluster::{Cluster, REQUESTS_AT_ONCE, at_once, stopped};
use crate::cli::common::CommandError;
use lockstep_api::v1::emoji::addition;
use lockstep_api::v1::pictures::small_picture;
use lockstep_chat::{
    Emoji, EmojiChange, ImportMarks, ImportedMark, Outcome, Picture, Refusal, SetAccountAttribute, SetPicture, UserName,
};
use lockstep_import::report::Report;
use lockstep_outgoing::preview::Thumbnail;

pub async fn marks(cluster: &Cluster, all: Vec<ImportMarks>, report: &mut Report) -> Result<(), CommandError> {
    let written = at_once(REQUESTS_AT_ONCE, all, async |write: ImportMarks| {
        let kind = write.kind;
        let listed = write.marks.len() as u64;
        match cluster.try_write(write).await? {
            Ok(Some(Outcome::Imported(count))) => Ok((kind, u64::from(count))),
            // A preview has counted the stars with their new messages.
            Ok(None) if kind == ImportedMark::Saved => Ok((kind, listed)),
            Ok(_) | Err(Refusal::NothingToChange(_)) => Ok((kind, 0)),
            Err(refusal) => Err(stopped(refusal)),
        }
    });

    for (kind, count) in written.await? {
        match kind {
            ImportedMark::Star => report.stars += count,
            ImportedMark::Saved => report.saved += count,
        }
    }
    Ok(())
}

pub async fn attribute(cluster: &Cluster, set: SetAccountAttribute, report: &mut Report) -> Result<(), CommandError> {
    let place = format!("@{}", set.user);
    if let Err(refusal) = cluster.try_write(set).await? {
        report.lose(&format!("part of a profile that was refused: {refusal}"), &place);
    }
    Ok(())
}

/// Shrinks a picture that is too large.
fn fitted(content: &[u8], place: &str, report: &mut Report) -> Option<Picture> {
    if let Ok(picture) = small_picture(content.to_vec()) {
        return Some(picture);
    }

    let shrunk = Thumbnail::of(content).and_then(|small| small_picture(small.jpeg).ok());
    let reason = match shrunk {
        Some(_) => "picture above 128 KiB or 1,024 pixels: it came as a smaller, still one",
        None => "picture that is damaged, or no PNG, JPEG, GIF or WebP",
    };
    report.lose(reason, place);
    shrunk
}

pub async fn picture(
    cluster: &Cluster,
    user: UserName,
    content: &[u8],
    report: &mut Report,
) -> Result<(), CommandError> {
    let place = format!("@{user}");
    let Some(picture) = fitted(content, &place, report) else { return Ok(()) };

    match cluster.try_write(SetPicture { user, picture: Some(picture.into()) }).await? {
        Ok(_) => report.pictures += 1,
        Err(refusal) => report.lose(&format!("profile picture that was refused: {refusal}"), &place),
    }
    Ok(())
}

pub async fn emoji(cluster: &Cluster, name: Emoji, content: &[u8], report: &mut Report) -> Result<(), CommandError> {
    let place = format!(":{name}:");
    let Some(picture) = fitted(content, &place, report) else { return Ok(()) };
    let Ok(change) = addition(name, EmojiChange::Add(picture)) else {
        report.lose("emoji with the name of a standard one, which is shown instead", &place);
        return Ok(());
    };

    match cluster.try_write(change).await? {
        Ok(_) => report.emoji += 1,
        Err(Refusal::EmojiTaken(_)) => {}
        Err(refusal) => report.lose(&format!("emoji that was refused: {refusal}"), &place),
    }
    Ok(())
}
