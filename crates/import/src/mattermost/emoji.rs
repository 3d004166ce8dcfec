//! Mattermost's names of emoji. They are ours, except for the skin tones.

use lockstep_chat::Emoji;
use lockstep_text::{first_emoji_name, normal_emoji_name};

/// The endings of names, with our numbers. The short ones come from Rocket.Chat.
const TONES: [([&str; 2], u8); 5] = [
    // These come first, because they end like the next two.
    (["_medium_light_skin_tone", "_tone2"], 3),
    (["_medium_dark_skin_tone", "_tone4"], 5),
    (["_light_skin_tone", "_tone1"], 2),
    (["_dark_skin_tone", "_tone5"], 6),
    (["_medium_skin_tone", "_tone3"], 4),
];

fn split_tone(name: &str) -> Option<(&str, u8)> {
    TONES
        .iter()
        .find_map(|(endings, tone)| Some((endings.iter().find_map(|ending| name.strip_suffix(*ending))?, *tone)))
}

/// Our name for a standard emoji with one or two skin tones. `None` for all other names.
pub fn toned(name: &str) -> Option<String> {
    let (rest, last) = split_tone(name)?;
    let (base, first) = split_tone(rest).unwrap_or((rest, last));
    let base = first_emoji_name(base)?;

    Some(if first == last { format!("{base}::skin-tone-{last}") } else { format!("{base}::skin-tone-{first}-{last}") })
}

/// All names of one standard emoji give the same reaction. `None` if no reaction can have the name.
pub fn reaction(name: &str) -> Option<Emoji> {
    let name = normal_emoji_name(name.trim_matches(':'))?;
    let standard = first_emoji_name(&name).map(str::to_owned).or_else(|| toned(&name));
    Emoji::new(&standard.unwrap_or(name)).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reaction_gets_our_name_and_a_custom_one_keeps_its_own() {
        for (theirs, ours) in [
            ("thumbsup", "+1"),
            ("+1_medium_skin_tone", "+1::skin-tone-4"),
            ("thumbsup_medium_light_skin_tone", "+1::skin-tone-3"),
            (":wave_tone5:", "wave::skin-tone-6"),
            ("people_holding_hands_light_skin_tone_medium_dark_skin_tone", "people_holding_hands::skin-tone-2-5"),
            ("Dial_tone1", "dial_tone1"),
        ] {
            assert_eq!(reaction(theirs).expect("a reaction").as_str(), ours);
        }

        assert_eq!(["", "a b"].map(reaction), [None, None]);
    }
}
