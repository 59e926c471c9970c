package com.example.prices;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;

@SpringBootApplication
@EnableScheduling
public class PricesApplication {
  public static void main(String[] arguments) {
    SpringApplication.run(PricesApplication.class, arguments);
  }
}
