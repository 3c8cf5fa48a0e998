package dev.staffetta.jmap.push;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECPrivateKeySpec;
import java.util.Base64;
import org.junit.jupiter.api.Test;

final class PushEncryptionTest {
  private static final byte[] DEVICE =
      bytes(
          "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4");
  private static final byte[] SECRET = bytes("BTBZMqHH6r4Tts7J_aSIgg");

  private static byte[] bytes(String text) {
    return Base64.getUrlDecoder().decode(text);
  }

  /** The example of RFC 8291 5. */
  @Test
  void aMessageIsEncryptedAsTheStandardsExampleIs() throws Exception {
    ECPublicKey own =
        PushEncryption.decodePublicKey(
            bytes(
                "BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIg"
                    + "Dll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8"));
    KeyPair pair =
        new KeyPair(
            own,
            KeyFactory.getInstance("EC")
                .generatePrivate(
                    new ECPrivateKeySpec(
                        new BigInteger(1, bytes("yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw")),
                        own.getParams())));
    byte[] encrypted =
        PushEncryption.encrypt(
            "When I grow up, I want to be a watermelon".getBytes(StandardCharsets.US_ASCII),
            DEVICE,
            SECRET,
            pair,
            bytes("DGv6ra1nlYgDCS1FRnbzlw"));
    assertThat(Base64.getUrlEncoder().withoutPadding().encodeToString(encrypted))
        .isEqualTo(
            "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27ml"
                + "mlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPT"
                + "pK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN");
  }

  @Test
  void onlyPointsOfTheCurveAreKeys() {
    assertThat(PushEncryption.areValidKeys(DEVICE, SECRET)).isTrue();
    byte[] other = DEVICE.clone();
    other[40] ^= 1;
    assertThat(PushEncryption.areValidKeys(other, SECRET)).isFalse();
    assertThat(PushEncryption.areValidKeys(new byte[3], SECRET)).isFalse();
    assertThat(PushEncryption.areValidKeys(DEVICE, new byte[15])).isFalse();
  }
}
