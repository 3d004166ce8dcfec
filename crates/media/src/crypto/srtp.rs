//! The ciphers of SRTP: AES-GCM from `ring`, and the counter mode for older browsers.

use super::Provider;
use aes::cipher::{BlockCipherEncrypt, KeyInit, KeyIvInit, StreamCipher};
use aes::{Aes128, Aes256};
use ring::aead::{AES_128_GCM, AES_256_GCM, Aad, Algorithm, LessSafeKey, Nonce, UnboundKey};
use str0m::crypto::{
    AeadAes128GcmCipher, AeadAes256GcmCipher, Aes128CmSha1_80Cipher, SrtpProvider, SupportedAeadAes128Gcm,
    SupportedAeadAes256Gcm, SupportedAes128CmSha1_80,
};
use str0m_proto::crypto::CryptoError;

const BLOCK_BYTES: usize = 16;
const TAG_BYTES: usize = 16;

fn refused<E>(_: E) -> CryptoError {
    CryptoError::Other("the packet does not fit its key".to_owned())
}

/// Copies `input` to the beginning of `output`, and returns that part.
fn copied<'a>(input: &[u8], output: &'a mut [u8]) -> Result<&'a mut [u8], CryptoError> {
    let part = output.get_mut(..input.len()).ok_or_else(|| refused(()))?;
    part.copy_from_slice(input);
    Ok(part)
}

fn encrypt_block<Cipher: KeyInit + BlockCipherEncrypt>(key: &[u8], input: &[u8], output: &mut [u8]) {
    let cipher = Cipher::new_from_slice(key).expect("the profile fixes the key's length");
    let block = &mut output[..BLOCK_BYTES];
    block.copy_from_slice(input);
    cipher.encrypt_block(block.try_into().expect("one block"));
}

impl SrtpProvider for Provider {
    fn aes_128_cm_sha1_80(&self) -> &'static dyn SupportedAes128CmSha1_80 {
        &Provider
    }

    fn aead_aes_128_gcm(&self) -> &'static dyn SupportedAeadAes128Gcm {
        &Provider
    }

    fn aead_aes_256_gcm(&self) -> &'static dyn SupportedAeadAes256Gcm {
        &Provider
    }

    fn srtp_aes_128_ecb_round(&self, key: &[u8], input: &[u8], output: &mut [u8]) {
        encrypt_block::<Aes128>(key, input, output);
    }

    fn srtp_aes_256_ecb_round(&self, key: &[u8], input: &[u8], output: &mut [u8]) {
        encrypt_block::<Aes256>(key, input, output);
    }
}

struct CounterMode([u8; 16]);

impl std::fmt::Debug for CounterMode {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("CounterMode") // Without the key.
    }
}

impl SupportedAes128CmSha1_80 for Provider {
    fn create_cipher(&self, key: [u8; 16], _: bool) -> Box<dyn Aes128CmSha1_80Cipher> {
        Box::new(CounterMode(key))
    }
}

impl Aes128CmSha1_80Cipher for CounterMode {
    fn encrypt(&mut self, iv: &[u8; 16], input: &[u8], output: &mut [u8]) -> Result<(), CryptoError> {
        ctr::Ctr128BE::<Aes128>::new(&self.0.into(), iv.into()).apply_keystream(copied(input, output)?);
        Ok(())
    }

    fn decrypt(&mut self, iv: &[u8; 16], input: &[u8], output: &mut [u8]) -> Result<(), CryptoError> {
        self.encrypt(iv, input, output)
    }
}

#[derive(Debug)]
struct Gcm {
    key: LessSafeKey,
    /// `ring` decrypts in place, and the library's buffer has no room for the tag.
    scratch: Vec<u8>,
}

impl Gcm {
    fn new(algorithm: &'static Algorithm, key: &[u8]) -> Box<Self> {
        let key = UnboundKey::new(algorithm, key).expect("the profile fixes the key's length");
        Box::new(Self { key: LessSafeKey::new(key), scratch: Vec::new() })
    }

    fn seal(&self, iv: &[u8; 12], header: &[u8], input: &[u8], output: &mut [u8]) -> Result<(), CryptoError> {
        let nonce = Nonce::assume_unique_for_key(*iv);
        let tag = self.key.seal_in_place_separate_tag(nonce, Aad::from(header), copied(input, output)?);
        copied(&tag.map_err(refused)?.as_ref()[..TAG_BYTES], &mut output[input.len()..]).map(drop)
    }

    fn open(
        &mut self,
        iv: &[u8; 12],
        headers: &[&[u8]],
        input: &[u8],
        output: &mut [u8],
    ) -> Result<usize, CryptoError> {
        self.scratch.clear();
        headers.iter().for_each(|header| self.scratch.extend_from_slice(header));
        let header_bytes = self.scratch.len();
        self.scratch.extend_from_slice(input);
        let (header, sealed) = self.scratch.split_at_mut(header_bytes);
        let plain = self.key.open_in_place(Nonce::assume_unique_for_key(*iv), Aad::from(&*header), sealed);
        Ok(copied(plain.map_err(refused)?, output)?.len())
    }
}

macro_rules! gcm_profile {
    ($factory:ident, $cipher:ident, $algorithm:ident, $key_bytes:literal) => {
        impl $factory for Provider {
            fn create_cipher(&self, key: [u8; $key_bytes], _: bool) -> Box<dyn $cipher> {
                Gcm::new(&$algorithm, &key)
            }
        }

        impl $cipher for Gcm {
            fn encrypt(
                &mut self,
                iv: &[u8; 12],
                aad: &[u8],
                input: &[u8],
                output: &mut [u8],
            ) -> Result<(), CryptoError> {
                self.seal(iv, aad, input, output)
            }

            fn decrypt(
                &mut self,
                iv: &[u8; 12],
                aads: &[&[u8]],
                input: &[u8],
                output: &mut [u8],
            ) -> Result<usize, CryptoError> {
                self.open(iv, aads, input, output)
            }
        }
    };
}

gcm_profile!(SupportedAeadAes128Gcm, AeadAes128GcmCipher, AES_128_GCM, 16);
gcm_profile!(SupportedAeadAes256Gcm, AeadAes256GcmCipher, AES_256_GCM, 32);

#[cfg(test)]
mod tests {
    use super::*;

    fn bytes<const COUNT: usize>(hex: &str) -> [u8; COUNT] {
        std::array::from_fn(|at| u8::from_str_radix(&hex[2 * at..2 * at + 2], 16).expect("hex"))
    }

    /// No browser of the tests chooses this profile. The values are those of RFC 3711, appendix B.2.
    #[test]
    fn the_counter_mode_gives_the_key_stream_of_its_standard() {
        let mut cipher = CounterMode(bytes("2B7E151628AED2A6ABF7158809CF4F3C"));
        let mut stream = [0; 32];
        cipher.encrypt(&bytes("F0F1F2F3F4F5F6F7F8F9FAFBFCFD0000"), &[0; 32], &mut stream).expect("encrypts");
        assert_eq!(stream, bytes("E03EAD0935C95E80E166B16DD92B4EB4D23513162B02D0F72A43A2FE4A5F97AB"));
    }

    #[test]
    fn a_changed_or_cut_packet_is_refused() {
        let mut cipher = Gcm::new(&AES_128_GCM, &[7; 16]);
        let mut sealed = [0; 5 + TAG_BYTES];
        cipher.seal(&[1; 12], b"header", b"sound", &mut sealed).expect("seals");
        let mut plain = [0; 5];
        assert_eq!(cipher.open(&[1; 12], &[b"head", b"er"], &sealed, &mut plain).ok(), Some(5));
        assert_eq!(&plain, b"sound");
        assert!(cipher.open(&[1; 12], &[b"other"], &sealed, &mut plain).is_err());
        assert!(cipher.open(&[1; 12], &[b"header"], &sealed[..3], &mut plain).is_err());
    }
}
