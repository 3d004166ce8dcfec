//! Gives voice slot i and camera slot i one media stream in the answer (RFC 8830). A browser then aligns the two.
//!
//! The library cannot name the streams of an answer, so this rewrites its text.

use crate::signalling::VOICE_SLOTS;

/// The line with this name as its stream or its CNAME. `None` if it has neither.
fn renamed(line: &str, name: &str) -> Option<String> {
    if let Some(ids) = line.strip_prefix("a=msid:") {
        let (_, track) = ids.split_once(' ')?;
        return Some(format!("a=msid:{name} {track}"));
    }

    let (ssrc, attribute) = line.strip_prefix("a=ssrc:")?.split_once(' ')?;
    if attribute.starts_with("cname:") {
        return Some(format!("a=ssrc:{ssrc} cname:{name}"));
    }

    let (_, track) = attribute.strip_prefix("msid:")?.split_once(' ')?;
    Some(format!("a=ssrc:{ssrc} msid:{name} {track}"))
}

pub(crate) fn with_pairs(answer: &str) -> String {
    let lines = Vec::from_iter(answer.lines());
    let mut voices = 0_usize..;
    let mut videos = 0_usize..;
    let mut paired = String::with_capacity(answer.len());

    for section in lines.chunk_by(|_, next| !next.starts_with("m=")) {
        let is_slot = section.contains(&"a=sendonly") || section.contains(&"a=sendrecv");
        let pair = match section[0].split(' ').next() {
            Some("m=audio") if is_slot => voices.next(),
            // The first video is the screen.
            Some("m=video") if is_slot => videos.next().and_then(|slot| slot.checked_sub(1)),
            _ => None,
        };
        let name = pair.filter(|pair| *pair < VOICE_SLOTS).map(|pair| format!("speaker{pair}"));

        for &line in section {
            let line = if line.starts_with("a=msid-semantic:") { "a=msid-semantic:WMS *" } else { line };
            let changed = name.as_deref().and_then(|name| renamed(line, name));
            paired.push_str(changed.as_deref().unwrap_or(line));
            paired.push_str("\r\n");
        }
    }

    paired
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_answer_pairs_its_voice_with_the_first_camera_and_keeps_the_tracks() {
        let answer = |streams: [&str; 4]| {
            let kinds = [("audio", "recvonly"), ("audio", "sendonly"), ("video", "sendonly"), ("video", "sendonly")];
            let mut text = "v=0\r\n".to_owned();
            for (track, ((kind, direction), stream)) in kinds.into_iter().zip(streams).enumerate() {
                text += &format!("m={kind} 9\r\na={direction}\r\na=msid:{stream} {track}\r\n");
                text += &format!("a=ssrc:7 cname:{stream}\r\na=ssrc:7 msid:{stream} {track}\r\n");
            }
            text
        };

        assert_eq!(with_pairs(&answer(["a", "b", "c", "d"])), answer(["a", "speaker0", "c", "speaker0"]));
    }
}
