//! Reads text from the standard input, a stream or an environment variable, in the forms that shells produce.

use super::CommandError;
use lockstep_parse::encodings::{UTF_8, decode};
use lockstep_settings::unquote;
use std::io::{BufRead, Read};

const STANDARD: &str = "the standard input";

/// All text of `source`, with `\n` as its line ends and without the last one. `name` is the subject of an error.
pub fn read(source: impl Read, name: &str, bytes_max: usize) -> Result<String, CommandError> {
    let mut bytes = Vec::new();
    let read = source.take(bytes_max as u64 + 1).read_to_end(&mut bytes);
    read.map_err(|error| CommandError::new(format!("{name} cannot be read: {error}")))?;
    if bytes.len() > bytes_max {
        return Err(CommandError::new(format!("{name} is too long: it may have {bytes_max} bytes at most")));
    }

    let text = decode(&bytes, UTF_8).strict();
    let text = text.map_err(|error| CommandError::new(format!("{name} {error}. Convert it to UTF-8")))?;
    let text = with_unix_line_ends(&text);
    Ok(text.strip_suffix('\n').unwrap_or(&text).to_owned())
}

/// A shell's `$(...)` removes the last `\n` of a Windows file, but leaves the `\r` before it.
pub fn with_unix_line_ends(text: &str) -> String {
    text.strip_suffix('\r').unwrap_or(text).replace("\r\n", "\n")
}

pub fn standard(bytes_max: usize) -> Result<String, CommandError> {
    read(std::io::stdin().lock(), STANDARD, bytes_max)
}

/// The next line of the standard input. It does not wait for the end of the input.
pub fn line(bytes_max: usize) -> Result<String, CommandError> {
    let next = std::io::stdin().lock().take(bytes_max as u64 + 1).split(b'\n').next().transpose();
    let bytes = next.map_err(|error| CommandError::new(format!("{STANDARD} cannot be read: {error}")))?;
    read(bytes.unwrap_or_default().as_slice(), STANDARD, bytes_max)
}

/// The value without the quotes that an environment file leaves around it. An empty variable counts as unset.
pub fn variable(name: &str) -> Option<String> {
    let value = std::env::var(name).ok()?;
    Some(unquote(&value).to_owned()).filter(|value| !value.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_output_of_windows_powershell_is_read_like_that_of_a_unix_shell() {
        let utf_16 = Vec::from_iter("\u{feff}Grüße\r\nAda\r\n".encode_utf16().flat_map(u16::to_le_bytes));
        for bytes in ["Grüße\nAda\n".as_bytes(), &utf_16] {
            assert_eq!(read(bytes, "the input", 99).expect("text"), "Grüße\nAda");
        }
    }

    #[test]
    fn only_line_ends_lose_their_carriage_return() {
        for (typed, read) in [("a\r\nb\r", "a\nb"), ("a\nb", "a\nb"), ("a\rb", "a\rb"), ("\r\n", "\n"), ("", "")] {
            assert_eq!(with_unix_line_ends(typed), read, "{typed:?}");
        }
    }

    #[test]
    fn an_endless_input_is_refused() {
        let error = read(std::io::repeat(b'a'), "the input", 99).expect_err("too long");
        assert_eq!(error.text, "the input is too long: it may have 99 bytes at most");
    }
}
