//! Decides which pixels of a page are black (TIFF 6.0, sections 3 to 6, 14, 16 and 18).

use super::directory::{Directory, Values};
use super::tag;

/// The brightness of white. Black is 0.
const WHITE: u32 = 0xFFFF;

/// The most samples in a pixel. CMYK with transparency has five.
const MAX_SAMPLES: u32 = 8;

/// The meaning of a page's pixels.
pub(super) enum PixelFormat {
    /// One bit per pixel. A `Bitmap` uses 1 for black, so the image must be inverted if the file
    /// uses 1 for the lighter colour.
    Bilevel {
        is_inverted: bool,
    },
    Shaded(Shades),
}

/// The format of greyscale or colour pixels.
pub(super) struct Shades {
    /// Bits per sample, from 1 to 16.
    pub(super) bits: usize,
    /// Samples per pixel: those of the colour model, then any extra ones.
    pub(super) samples: usize,
    model: ColourModel,
    alpha: Option<Alpha>,
    is_little_endian: bool,
}

enum ColourModel {
    WhiteIsZero,
    BlackIsZero,
    Rgb,
    /// Holds the brightness of each colour.
    Palette(Vec<u32>),
    Cmyk,
}

/// The kind of the opacity sample that follows the colour samples.
#[derive(Clone, Copy)]
enum Alpha {
    /// The colour samples are already multiplied by the opacity.
    Associated,
    Unassociated,
}

impl PixelFormat {
    /// Returns a page's pixel format. The error describes an unsupported format.
    pub(super) fn read(directory: &Directory) -> Result<Self, String> {
        let value_or = |tag_id, default| directory.value(tag_id).unwrap_or(default);
        let bits = value_or(tag::BITS_PER_SAMPLE, 1);
        let samples = value_or(tag::SAMPLES_PER_PIXEL, 1);
        let is_bilevel = bits == 1 && samples == 1;
        // Without the tag, assume a fax, or else what libtiff does (`TIFFRGBAImageBegin`).
        let usual = if is_bilevel { 0 } else { 1 + u32::from(samples >= 3) };
        let photometric = value_or(tag::PHOTOMETRIC, usual);
        if is_bilevel && matches!(photometric, 0 | 1 | 3) {
            let is_inverted = match photometric {
                3 => is_first_colour_darker(find_palette(directory, 1)?),
                _ => photometric == 1,
            };
            return Ok(Self::Bilevel { is_inverted });
        }
        // The sample format is 1 for unsigned integers and 4 if undefined.
        if !matches!(value_or(tag::SAMPLE_FORMAT, 1), 1 | 4) {
            return Err("as signed or floating-point numbers".to_owned());
        }
        if !(1..=16).contains(&bits) {
            return Err(format!("with {bits} bits per sample"));
        }
        let depths = directory.values(tag::BITS_PER_SAMPLE).into_iter().flat_map(Values::iter);
        if depths.take(samples.min(MAX_SAMPLES) as usize).any(|depth| depth != u64::from(bits)) {
            return Err("with samples of different sizes".to_owned());
        }
        let model = match photometric {
            0 => ColourModel::WhiteIsZero,
            1 => ColourModel::BlackIsZero,
            2 => ColourModel::Rgb,
            3 => ColourModel::Palette(palette_brightness(find_palette(directory, bits)?)),
            5 if value_or(tag::INK_SET, 1) == 1 => ColourModel::Cmyk,
            6 => return Err("in YCbCr colours".to_owned()),
            8..=10 => return Err("in Lab colours".to_owned()),
            other => return Err(format!("with photometric interpretation {other}")),
        };
        if samples > MAX_SAMPLES || (samples as usize) < model.samples() {
            return Err(format!("with {samples} samples per pixel"));
        }
        let alpha = match directory.value(tag::EXTRA_SAMPLES) {
            _ if samples as usize == model.samples() => None,
            Some(1) => Some(Alpha::Associated),
            Some(2) => Some(Alpha::Unassociated),
            // libtiff takes an undeclared fourth sample of RGB for opacity.
            None if photometric == 2 => Some(Alpha::Associated),
            _ => None,
        };
        let bits = bits as usize;
        let samples = samples as usize;
        let is_little_endian = directory.file.is_little_endian;
        Ok(Self::Shaded(Shades { bits, samples, model, alpha, is_little_endian }))
    }
}

/// Returns the palette: the red values of all colours, then the green ones, then the blue ones.
fn find_palette<'a>(directory: &Directory<'a>, bits: u32) -> Result<Values<'a>, String> {
    let palette = directory.values(tag::COLOR_MAP).filter(|palette| palette.len() == 3 << bits);
    palette.ok_or_else(|| "with an incomplete palette".to_owned())
}

/// Compares the colours of a two-colour palette, which may both be dark or both be light.
fn is_first_colour_darker(palette: Values) -> bool {
    let sum = |colour| palette.iter().skip(colour).step_by(2).map(u128::from).sum::<u128>();
    sum(0) < sum(1)
}

fn palette_brightness(palette: Values) -> Vec<u32> {
    // Values should have 16 bits. libtiff also accepts palettes of 8-bit values (`checkcmap`).
    let factor = if palette.iter().all(|value| value <= 0xFF) { 0x101 } else { 1 };
    let values: Vec<_> = palette.iter().map(|it| it.min(WHITE.into()) as u32 * factor).collect();
    let count = values.len() / 3;
    (0..count).map(|index| luma([0, 1, 2].map(|part| values[part * count + index]))).collect()
}

/// Returns the brightness of a colour, with the weights of ITU-R BT.601.
const fn luma([red, green, blue]: [u32; 3]) -> u32 {
    (299 * red + 587 * green + 114 * blue) / 1_000
}

impl ColourModel {
    const fn samples(&self) -> usize {
        match self {
            Self::WhiteIsZero | Self::BlackIsZero | Self::Palette(_) => 1,
            Self::Rgb => 3,
            Self::Cmyk => 4,
        }
    }
}

impl Shades {
    const fn max_sample(&self) -> u16 {
        u16::MAX >> (16 - self.bits)
    }

    /// Returns the sample with the given index in a stored row.
    pub(super) fn sample(&self, row: &[u8], index: usize) -> u16 {
        match self.bits {
            8 => row[index].into(),
            16 if self.is_little_endian => u16::from_le_bytes([row[2 * index], row[2 * index + 1]]),
            // All other samples are packed with the most significant bit first.
            bits => {
                let start = index * bits;
                let byte = |offset: usize| row.get(start / 8 + offset).copied().unwrap_or(0);
                let window = u32::from_be_bytes([byte(0), byte(1), byte(2), 0]);
                (window << (start % 8) >> (32 - bits)) as u16
            }
        }
    }

    /// Undoes the horizontal predictor, which stores the difference from the pixel to the left.
    pub(super) fn accumulate(&self, samples: &mut [u16]) {
        for index in self.samples..samples.len() {
            samples[index] =
                samples[index].wrapping_add(samples[index - self.samples]) & self.max_sample();
        }
    }

    /// Converts the samples of a row to packed black-and-white pixels.
    pub(super) fn threshold(&self, samples: &[u16]) -> Vec<u8> {
        let mut row = vec![0; (samples.len() / self.samples).div_ceil(8)];
        for (at, pixel) in samples.chunks_exact(self.samples).enumerate() {
            if self.brightness(pixel) <= WHITE / 2 {
                row[at / 8] |= 0x80 >> (at % 8);
            }
        }
        row
    }

    /// Returns the brightness of a pixel on white paper.
    fn brightness(&self, pixel: &[u16]) -> u32 {
        let level = |index: usize| u32::from(pixel[index]) * WHITE / u32::from(self.max_sample());
        let brightness = match &self.model {
            ColourModel::WhiteIsZero => WHITE - level(0),
            ColourModel::BlackIsZero => level(0),
            ColourModel::Rgb => luma([level(0), level(1), level(2)]),
            ColourModel::Palette(colours) => colours[usize::from(pixel[0])],
            ColourModel::Cmyk => {
                luma([0, 1, 2].map(|ink| (WHITE - level(ink)) * (WHITE - level(3)) / WHITE))
            }
        };
        let Some(alpha) = self.alpha else { return brightness };
        let opacity = level(self.model.samples());
        match (alpha, &self.model) {
            // Ink that is multiplied by its opacity already lets the paper show through.
            (Alpha::Associated, ColourModel::WhiteIsZero | ColourModel::Cmyk) => brightness,
            (Alpha::Associated, _) => brightness + WHITE - opacity,
            (Alpha::Unassociated, _) => brightness * opacity / WHITE + WHITE - opacity,
        }
    }
}
