package com.example.prices;

import jakarta.servlet.http.HttpServletRequest;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

@RefreshScope
@RestController
class PriceController {
  private final String price;

  PriceController(@Value("${price.amount:3}") int amount, @Value("${price.currency:EUR}") String currency) {
    this.price = amount + " " + currency;
  }

  @GetMapping(path = "/price", produces = "text/plain")
  String price(HttpServletRequest request) {
    return price + " from port " + request.getLocalPort();
  }
}
