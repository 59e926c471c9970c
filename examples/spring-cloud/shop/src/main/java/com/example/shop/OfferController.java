package com.example.shop;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

@RestController
class OfferController {
  private final RestClient prices;

  OfferController(RestClient.Builder services) {
    this.prices = services.baseUrl("http://prices").build();
  }

  @GetMapping(path = "/offer", produces = "text/plain")
  String offer() {
    return "Tea for " + prices.get().uri("/price").retrieve().body(String.class);
  }
}
