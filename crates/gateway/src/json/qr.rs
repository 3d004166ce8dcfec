//! A QR code in JSON.

use crate::error::ApiError;
use qrcode::{Color, QrCode};

/// The rows without the margin. `1` is dark, and `0` is light.
pub fn rows(address: &str) -> Result<Vec<String>, ApiError> {
    let code = QrCode::new(address).map_err(|_| ApiError::Internal("the URL is too long for a QR code"))?;
    let row = |colors: &[Color]| colors.iter().map(|color| color.select('1', '0')).collect();
    Ok(code.to_colors().chunks(code.width()).map(row).collect())
}
